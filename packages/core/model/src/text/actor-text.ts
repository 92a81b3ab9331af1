const features: ReadonlyMap<string, string> = new Map([
  ["drs", "balancing"],
  ["dpm", "standby"],
]);

/** Records and the API name two automatic actors by abbreviations. People see the names of their features. */
export const actorText = (actor: string): string => features.get(actor.toLowerCase()) ?? actor;
