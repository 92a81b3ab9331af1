/**
 * Scope of each group of operations. A new group does not compile without an entry. Accounts and settings have no scope
 * because they could extend the token's own permissions.
 */
import type { Scope, TaskKindName } from "@trunkline/model";
import type { Operation } from "./operation.ts";
import type { OperationId } from "./operations/table.ts";

type GroupOf<Id> = Id extends `${infer Group}.${string}` ? Group : never;

const scopeOfGroup: Readonly<Record<GroupOf<OperationId>, Scope | null>> = {
  service: null,
  events: null,
  tasks: null,
  search: null,
  snapshot: null,
  hosts: "hosts",
  compatibility: "hosts",
  maintenance: "hosts",
  quarantine: "hosts",
  failover: "hosts",
  power: "hosts",
  updates: "hosts",
  drills: "hosts",
  vms: "vms",
  moves: "moves",
  "disk-moves": "moves",
  batches: "moves",
  bulk: "vms",
  storage: "vms",
  fabric: "network",
  switches: "network",
  ssh: "hosts",
  "power-controls": "hosts",
  managers: "hosts",
  automation: "policies",
  balance: "policies",
  rules: "policies",
  pools: "policies",
  scenarios: "policies",
  stories: "hosts",
  alarms: "alarms",
  accounts: null,
  users: null,
  tokens: null,
  audit: "audit",
};

/** `tasks.cancel` needs the scope of the operation that cancels this kind of task. Its handler checks that. */
export const scopesToCancel: Readonly<Record<TaskKindName, Scope>> = {
  move: "moves",
  "disk-move": "moves",
  batch: "moves",
  bulk: "vms",
  evacuation: "hosts",
  standby: "hosts",
  update: "hosts",
  failover: "hosts",
  lease: "hosts",
  drill: "hosts",
  "storage-drain": "vms",
  "storage-balance": "vms",
};

/** Operations that clients need to identify the service and their own account. */
const forAnyone: ReadonlySet<OperationId> = new Set(["service.about", "accounts.me"]);

/** @returns null if only tokens without scopes may use the operation. */
export const scopeOf = (id: OperationId): Scope | null =>
  id === "service.metrics" ? "metrics" : scopeOfGroup[id.slice(0, id.indexOf(".")) as GroupOf<OperationId>];

/** @param scopes Scopes of the token. Undefined: the token is limited only by its role. */
export function isInScope(scopes: readonly Scope[] | undefined, id: OperationId, operation: Operation): boolean {
  if (scopes === undefined || forAnyone.has(id)) return true;
  if (id === "tasks.cancel") return Object.values(scopesToCancel).some((scope) => scopes.includes(scope));
  const own = scopeOf(id);
  return (operation.acts === "no" && scopes.includes("read")) || (own !== null && scopes.includes(own));
}
