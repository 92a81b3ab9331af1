export const vmLimits = {
  definitionAgeMs: 3_600_000,
} as const;
