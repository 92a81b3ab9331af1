# yaml-language-server: $schema=../docs/config.schema.json
#
# Configuration of `trunkline serve`. Every field is optional. `trunkline help configuration` lists all fields. This file
# contains the most common ones.

listen:
  host: 127.0.0.1
  port: 8440
  # Required for all addresses except loopback. Paths are relative to the folder of this file.
  # tls:
  #   certFile: tls/trunkline.pem
  #   keyFile: tls/trunkline.key

# Default: the folder in TRUNKLINE_STATE, which trunkline.service sets.
# stateFolder: /var/lib/trunkline

# File with hosts, switches and links. `trunkline help inventory` describes it.
# inventory: cluster.yaml

observe:
  intervalMs: 2000

admission:
  maxMoves: 16

log:
  level: info

shutdown:
  # Must be shorter than TimeoutStopSec in trunkline.service.
  waitForMovesMs: 60000
