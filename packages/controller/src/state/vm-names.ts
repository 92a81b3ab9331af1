/** Matches VM names in settings. `*` matches any text. Pure. */
export const vmNamePattern = (name: string): RegExp => new RegExp(`^${name.split("*").map(literally).join(".*")}$`);

export const isNamed = (name: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => vmNamePattern(pattern).test(name));

const literally = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
