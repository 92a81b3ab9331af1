devices:
  - name: sw1
    kind: switch
    ports: &ports
      - { name: p1, trunk: all }
  - name: sw2
    kind: switch
    ports: *prots
