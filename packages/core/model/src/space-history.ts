export interface SpaceHistory {
  readonly space: string;
  /** Oldest first. */
  readonly samples: readonly SpaceSample[];
}

export interface SpaceSample {
  readonly at: string;
  readonly usedBytes: number;
}
