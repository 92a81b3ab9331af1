export const metricsLimits = {
  /** Maximum number of values per label. libvirt's protocol has about 450 procedures, and Trunkline uses about 40. */
  rpcProcedureLabels: 100,
  httpRouteLabels: 200,
  metricLabelLength: 100,
} as const;
