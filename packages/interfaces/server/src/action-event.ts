/**
 * Event for a request that has ended with its answer, such as rebooting a VM. Requests that start longer tasks have an
 * event only if they fail, because the tasks have their own events.
 */
import { operations } from "@trunkline/api";
import type { OperationId } from "@trunkline/api";
import { hostName, vmsNamed } from "@trunkline/model";
import type { ClusterEvent, VmObservation } from "@trunkline/model";
import { plain, subjectOf } from "./audit-trail.ts";
import type { AuditedRequest } from "./audit-trail.ts";

/** Actions without another event. Accounts are left out, because only admins may see them. */
const withoutOwnEvent: ReadonlySet<string> = new Set<OperationId>([
  "vms.power",
  "vms.autostart",
  "hosts.migration-address",
  "hosts.migration-settings",
  "hosts.set-names",
  "fabric.change",
  "service.set",
  "power.set",
  "power-controls.add",
  "power-controls.remove",
  "switches.add",
  "switches.remove",
  "pools.assign",
  "pools.release",
  "failover.confirm-off",
  "failover.retry",
  "failover.cancel",
  "alarms.acknowledge",
  "moves.prioritise",
  "moves.bound",
  "disk-moves.prioritise",
  "disk-moves.bound",
]);

const ofAdmins = /^(?:accounts|users|tokens)\.|^vms\.console$/;

export interface ActionRequest extends Omit<AuditedRequest, "address"> {
  readonly tookMs: number;
}

/** @returns undefined if the list of tasks does not contain the request. */
export function actionEventOf(
  { request, caller, action, status, reason, note = {}, tookMs }: ActionRequest,
  vms: readonly VmObservation[],
): ClusterEvent | undefined {
  // Other refusals are mistakes in the request, such as unknown names.
  const isFailed = status === 409 || status >= 500;
  if (ofAdmins.test(action) || (status >= 400 && !isFailed) || (!isFailed && !withoutOwnEvent.has(action))) return;
  const params = fieldsOf(request.params);
  const body = fieldsOf(request.body);
  const vm = vmNamed(vms, action.startsWith("vms.") ? params["id"] : (params["vm"] ?? body["vm"]));
  const host = operations[action].path.startsWith("/api/v1/hosts/:name") ? params["name"] : undefined;
  return {
    kind: "action",
    action,
    verb: typeof body["action"] === "string" ? plain(body["action"]) : undefined,
    subject: vm?.name ?? (typeof host === "string" ? host : subjectOf(request, note)),
    vm: vm?.id,
    host: typeof host === "string" ? hostName(host) : undefined,
    changes: isFailed ? undefined : note.changes,
    tookMs: Math.round(tookMs),
    why: isFailed ? plain(reason ?? "internal error") : null,
    by: caller?.actor,
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

const vmNamed = (vms: readonly VmObservation[], name: unknown): VmObservation | undefined =>
  typeof name === "string" ? vmsNamed(vms, name)[0] : undefined;
