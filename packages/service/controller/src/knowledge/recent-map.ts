const limits = {
  entries: 10_000,
} as const;

/** A map of limited size, which drops the entry that was set longest ago. */
export class RecentMap<Value> extends Map<string, Value> {
  override set(key: string, value: Value): this {
    this.delete(key);
    const [oldest] = this.keys();
    if (this.size >= limits.entries && oldest !== undefined) this.delete(oldest);
    return super.set(key, value);
  }
}
