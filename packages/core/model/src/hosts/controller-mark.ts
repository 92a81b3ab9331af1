/** What a running controller writes on each of its hosts, so that controllers with other stores find it. */
export interface ControllerMark {
  /** `Store.identity` of the controller. */
  readonly store: string;
  readonly machine: string;
  /** Tells the processes of one store apart. It is never compared with the time of another machine. */
  readonly startedAt: string;
  /** `claims`: it will lead unless it finds another mark. `waits`: it leaves the hosts to another controller. */
  readonly role: "claims" | "leads" | "waits" | "stopped";
  /** Grows with each renewal. */
  readonly counter: number;
  /** For how long the controller has led. */
  readonly ledMs: number;
}

/** Is the same for all renewals of a mark. */
export const markKeyOf = ({ machine, store, startedAt }: ControllerMark): string => `${machine} ${store} ${startedAt}`;
