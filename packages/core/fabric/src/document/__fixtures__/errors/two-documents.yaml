sites: [dc1]
---
sites: [dc2]
