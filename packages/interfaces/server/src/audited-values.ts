/**
 * Reads the values that an operation may change, before and after it, for the audit log. The readers ask no host, and
 * leave out secrets. Handlers whose values are not in the controller's state note their changes themselves.
 */
import type { OperationId } from "@trunkline/api";
import type { ControlPlane } from "@trunkline/controller";
import { moveId, ruleMembers } from "@trunkline/model";

/** The parameters and the body of a request. */
export type RequestFields = Readonly<Record<string, unknown>>;

type Reader = (plane: ControlPlane, request: RequestFields) => object | Promise<object>;

const host: Reader = ({ cluster }, { name }) => {
  const { inventory, hosts } = cluster.snapshot();
  const known = inventory.hosts.find((one) => one.name === name);
  if (known === undefined) return {};
  // The shell and the power controls may contain logins.
  const { name: _, shell, power = [], ...settings } = known;
  const { quarantine, holds = [] } = hosts.find((one) => one.name === name) ?? {};
  return {
    ...settings,
    shell: shell && "set",
    powerControls: power.map(({ method }) => method),
    quarantine: quarantine?.reason,
    maintenance: holds.some(({ by, kind }) => by === "operator" && kind === "maintenance"),
  };
};

const hostUris: Reader = ({ cluster }) =>
  Object.fromEntries(cluster.snapshot().inventory.hosts.map(({ name, uri }) => [name, uri]));

const maintenances: Reader = ({ cluster }) =>
  Object.fromEntries(
    cluster.snapshot().hosts.map(({ name, maintenance }) => [`maintenance of ${name}`, maintenance !== "no"]),
  );

const rule: Reader = ({ cluster }, { name }) => {
  const found = cluster.snapshot().rules.find((one) => one.name === name);
  if (found === undefined) return {};
  const { kind, level, hosts, per, isEnabled: enabled } = found;
  return { kind, level, vms: ruleMembers(found), hosts, per, enabled };
};

const pool: Reader = ({ cluster }, { name }) => {
  const found = cluster.snapshot().pools?.find((one) => one.name === name);
  if (found === undefined) return {};
  const { parent, isExpandable, cpu, memory, vms } = found;
  return { parent, isExpandable, cpu, memory, vms: vms.map((vm) => vm.name) };
};

const automation: Reader = (plane) => {
  const now = plane.automation.current();
  return { paused: now.paused, reason: now.paused ? now.reason : undefined };
};

const queued =
  (kind: "moves" | "diskMoves"): Reader =>
  async (plane, { id }) => {
    const { request, maxRateBps } = await plane[kind].find(moveId(String(id)));
    return { priority: request.asked.priority, maxRateBps };
  };

const manager: Reader = ({ cluster }, { name }) => ({
  hosts: cluster.snapshot().hosts.flatMap((one) => (one.manager?.name === name ? [one.name] : [])),
});

export const auditedValues: Partial<Record<OperationId, Reader>> = {
  "hosts.add": hostUris,
  "hosts.remove": host,
  "hosts.migration-address": host,
  "hosts.migration-settings": host,
  "hosts.set-names": host,
  "quarantine.change": host,
  "maintenance.change": host,
  "maintenance.enter": maintenances,
  "power-controls.add": host,
  "power-controls.remove": host,
  "managers.remove": manager,
  "rules.add": rule,
  "rules.change": rule,
  "rules.remove": rule,
  "pools.set": pool,
  "pools.remove": pool,
  "pools.assign": pool,
  "pools.release": pool,
  "automation.pause": automation,
  "automation.resume": automation,
  "moves.prioritise": queued("moves"),
  "moves.bound": queued("moves"),
  "disk-moves.prioritise": queued("diskMoves"),
  "disk-moves.bound": queued("diskMoves"),
};
