export const limits = {
  /** Maximum number of events in memory. Older events are read from the service. */
  eventsInMemory: 300,
  /** Minimum interval between updates of live data. Busy clusters have hundreds of events per second. */
  liveUpdateMs: 250,
  /** Minimum interval between refreshes that events cause. */
  eventRefreshMs: 1_000,
  /** Time after a first event in which further events are gathered. */
  eventGatherMs: 150,
  /**
   * Refresh interval of measured data. The service polls hosts every few seconds, so shorter intervals would show
   * nothing new.
   */
  measuredRefreshMs: 5_000,
  /** Refresh interval of load charts. The service adds a sample every 15 seconds. */
  chartRefreshMs: 15_000,
  /** Refresh interval of data that only users change. Events report these changes; polling covers missed events. */
  slowRefreshMs: 60_000,
  /** Refresh interval of the VMs on the map, which are its largest answer. Events report where they run. */
  mapVmsRefreshMs: 300_000,
  /** Refresh interval of previews. It is long because previews query hosts. */
  previewRefreshMs: 30_000,
  /** Refresh interval of restart plans. The page reads one for each host, and each one queries other hosts. */
  planRefreshMs: 300_000,
  plannedHosts: 20,
  /** Restart plans that are read at once in larger clusters, where each takes seconds. */
  plansPerRequest: 5,
  /** Maximum number of hosts that are checked as targets immediately. Others are checked on request. */
  checkedTargets: 4,
  /** Largest cluster whose hosts are checked for updates when the page opens. Each check downloads package lists. */
  hostsCheckedForUpdates: 50,
  replayMigrations: 200,
  /** Maximum number of running and queued migrations whose state is shown on the maintenance page. */
  evacuatedVms: 500,
  historyPageSize: 50,
  migrationRefreshMs: 2_000,
  /** Pause in typing after which a filter is written to the address. */
  typingPauseMs: 300,
  requestTimeoutMs: 60_000,
  loadingDelayMs: 300,
  /** Maximum time for which a page stays while the script of the next one loads. */
  previousPageMs: 1_000,
  /** Time after which a page says that loading takes longer than usual. */
  slowLoadingMs: 10_000,
  preloadDelayMs: 1_000,
  shortcutMs: 1_000,
  streamRetryMs: 10_000,
  /** Maximum number of recommendations that a summary counts. More take the service of a large cluster seconds. */
  overviewMigrations: 10,
  /** VMs per page. Longer lists make typing into the filter slow. */
  vmsPerPage: 100,
  /** VMs whose migration is planned with all checks of the hosts. Plans for more VMs are estimates. */
  checkedVms: 50,
  /** Maximum number of VMs that a page's address names. */
  vmsInAddress: 50,
  listedHosts: 20,
  /** Names in a command that is displayed. The copied command contains all of them. */
  namesInCommand: 20,
  /** Time for which the result of an action on many VMs stays visible. */
  bulkResultMs: 600_000,
  listedGroups: 20,
  /** If a request gets no answer, the same request within this time counts as a retry. */
  unansweredMs: 600_000,
  /** Evacuations that began within this time belong to one request. */
  sameRequestMs: 5_000,
  vmsOnMap: 1_000,
  /** If the summary of the map has more hosts than this, it draws them small and without their VMs. */
  hostsWithVms: 6,
  /** The same for the other layers. The figures of a host's links then stand on the host. */
  hostsWithLinks: 12,
  /** Pages list further alarms on request. */
  alarmsShown: 5,
  networksOnMap: 4,
  /** Flows of one trombone whose paths are drawn. */
  flowsOnMap: 20,
  /** Number of full links, and of measured flows, that get a label. */
  labelsOnMap: 3,
  labelsPerPlace: 2,
  /** If there are more hosts than this, the zoomed-out map shows racks instead of hosts. */
  hostsZoomedOut: 60,
  /** Maximum number of rows in tables of links and trunks, because browsers render longer tables slowly. */
  linksPerTable: 200,
  /** Directions of links that the plan of several migrations lists. */
  linksPerPlan: 24,
  /** Entries per request when a log is exported. This is the maximum of the API. */
  exportPageSize: 1_000,
  /** Maximum rows of a CSV file, because the browser renders all of them. */
  exportRows: 20_000,
  suggestions: 50,
  paletteEntries: 12,
  notices: 5,
  noticeMs: 8_000,
} as const;
