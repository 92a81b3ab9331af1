export const configLimits = {
  configBytes: 1024 * 1024,
} as const;
