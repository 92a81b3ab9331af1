site: [dc1]
segments:
  - { nmae: web, vlan: 10, subnet: 10.1.10.0/24 }
devices:
  - name: h1
    type: host
    ports:
      - { name: up0, tagged: [10], pvid: 1 }
      - { name: up1, vlans: [10] }
links:
  - { a: h1/up0, b: h1/up1, bandwidth: 10G, delay: 50us, colour: blue }
