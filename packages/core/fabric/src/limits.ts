export const limits = {
  /** Devices that one search visits: a hundred times the largest fabric in bench/fabric-scale. */
  devicesVisited: 200_000,
  /** Peers of one VM in one segment that the MTU check considers: more than any VM in the benchmarks has. */
  peersAsked: 64,
  /** Pairs of endpoints whose paths are compared before and after a repair: all pairs of 40 locations. */
  pairsHeld: 800,
  /** The same limit for larger fabrics, which also compare whole segments. */
  pairsSampled: 100,
  /** Segments that these pairs use, besides the segments that the repair changes. */
  segmentsSampled: 2,
  /**
   * Ports and endpoints that the proofs of fixes may visit together. Each proof indexes the whole fabric again. This
   * allows about 20 proofs with 500 switches and 20,000 VMs, and thousands in a small network.
   */
  provenObjects: 1_000_000,
  /** Migrations in a batch that is reordered. The effort is quadratic. */
  movesOrdered: 64,
  /** Pairs of sites whose separation is simulated. Each pair checks every endpoint. */
  sitePairsLost: 16,
  /** Length of a VLAN list in one command. Cisco command lines end at 254 characters. */
  vlanListCharacters: 200,
  /** Separate parts of a segment for which the missing settings are searched, if the cables of hosts are unknown. */
  clusterVlanParts: 16,
  /** Learned MAC addresses that the document keeps for a port. A port with more leads to a switch, not to a host. */
  hintedMacs: 1_000,
  /** Size of a fabric document in YAML. Reading it takes about a minute and 1 GB of memory. */
  documentYamlCharacters: 8 * 1024 * 1024,
  /** Size of a fabric document in JSON: ten times a fabric with 1,000 hosts, 20,000 endpoints and 100,000 flows. */
  documentJsonCharacters: 128 * 1024 * 1024,
  /** Larger documents that begin with a brace are parsed as JSON, which is fast but gives no line numbers. */
  documentLocatedCharacters: 256 * 1024,
  /** Problems of a document that are listed. Further problems are only counted. */
  documentProblems: 100,
  /** VLAN numbers in all distinct VLAN lists of one document, with ranges expanded. */
  documentVlans: 4_000_000,
  namesCompared: 20_000,
  /** Migrations in one timeline: half of the VMs in bench/fabric-scale. */
  movesSimulated: 10_000,
  /** Paths per migration stream that are considered separately. Sixteen spines behind four uplinks give 64. */
  streamPaths: 256,
  /**
   * Combinations of stream paths that are all evaluated. Above this limit, best and worst case come from sampled hash
   * seeds.
   */
  hashOutcomes: 1_024,
  /** Hash seeds for a 95th percentile: ten of them lie above it. */
  hashSeeds: 200,
  /** Routers on a path: the initial time to live of hosts (RFC 1700, IP time to live parameter). */
  routedHops: 64,
  /** VLANs that a guest tags itself and that are checked one by one. A longer list does not say which ones it uses. */
  nicTrunkVlans: 64,
  namesInMessage: 10,
} as const;
