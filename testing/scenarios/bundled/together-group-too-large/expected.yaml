states:
  - rules: { shop-on-one-host: broken }
    migrations: 0
