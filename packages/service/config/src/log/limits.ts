export const logLimits = {
  logTextLength: 8_192,
} as const;
