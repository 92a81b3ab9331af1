import type { HostName, TrunklineError } from "@trunkline/model";

/** Wakes the hosts in standby that a request needs. Resolves to the error `host.waking`, which the request then throws. */
export type WakeFor = (hosts: readonly HostName[], vmName: string) => Promise<TrunklineError>;
