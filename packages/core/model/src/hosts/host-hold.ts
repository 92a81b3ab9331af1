/** `quarantine`: the detection of unreliable hosts. Each owner adds and removes only its own holds. */
export const holdOwners = ["power", "failover", "update", "network", "operator", "quarantine"] as const;
export type HoldOwner = (typeof holdOwners)[number];

/** `maintenance`: all VMs leave the host. `quarantine`: the balancer gradually moves its VMs away. */
export const holdKinds = ["maintenance", "quarantine"] as const;
export type HoldKind = (typeof holdKinds)[number];
