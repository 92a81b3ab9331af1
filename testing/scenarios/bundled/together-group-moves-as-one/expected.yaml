states:
  - vms: { shop: grace, shop-cache: grace, shop-db: grace, batch: ada }
    migrations: 3
