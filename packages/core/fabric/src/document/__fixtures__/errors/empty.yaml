# Everything is commented out.
# sites: [dc1]
