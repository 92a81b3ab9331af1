/** Names of the actions in the audit log and the list of tasks. A new action does not compile without a name. */
import type { OperationId, Operations } from "./operations/table.ts";
import { bulkTitles } from "@trunkline/model";

type ActionId = {
  [Id in OperationId]: Operations[Id]["acts"] extends "no" ? never : Id;
}[OperationId];

const titles: Readonly<Record<ActionId, string>> = {
  "stories.play": "Play story",
  "service.set": "Change setting",
  "hosts.add": "Add host",
  "hosts.migration-address": "Set migration address",
  "hosts.migration-settings": "Change settings of host",
  "hosts.set-names": "Set names of networks and folders",
  "hosts.remove": "Remove host",
  "ssh.trust-host": "Trust host key",
  "ssh.create-key": "Create ssh key",
  "switches.add": "Add switch",
  "switches.remove": "Remove switch",
  "power-controls.add": "Add power control",
  "power-controls.remove": "Remove power control",
  "managers.add": "Add manager",
  "managers.ssh": "Change the ssh login to nodes",
  "managers.remove": "Remove manager",
  "maintenance.change": "Change maintenance mode",
  "maintenance.enter": "Enter maintenance mode",
  "quarantine.change": "Change quarantine",
  "automation.pause": "Pause automation",
  "automation.resume": "Resume automation",
  "failover.confirm-off": "Confirm that host is off",
  "failover.lease": "Configure lease of host",
  "failover.retry": "Retry restart of VMs",
  "failover.cancel": "Cancel restart of VM",
  "updates.create": "Update hosts",
  "updates.continue": "Continue host updates",
  "updates.stop": "Stop host updates",
  "vms.power": "Change power state",
  "vms.autostart": "Change autostart",
  "vms.console": "Open console",
  "alarms.acknowledge": "Acknowledge alarm",
  "alarms.test": "Send test alarm",
  "alarms.change-webhook": "Change the webhook of alarms",
  "alarms.change-mail": "Change mail settings of alarms",
  "fabric.change": "Change switch ports",
  "moves.create": "Migrate",
  "moves.cancel": "Cancel migration",
  "moves.prioritise": "Change priority of migration",
  "moves.bound": "Limit bandwidth of migration",
  "disk-moves.create": "Move disk",
  "disk-moves.cancel": "Cancel move of disk",
  "disk-moves.prioritise": "Change priority of disk move",
  "disk-moves.bound": "Limit bandwidth of disk move",
  "batches.create": "Migrate several VMs",
  "batches.cancel": "Cancel migration of several VMs",
  "bulk.create": "Migrate or power several VMs",
  "bulk.cancel": "Cancel action on several VMs",
  "tasks.cancel": "Cancel task",
  "power.change": "Change host power",
  "power.set": "Change power management of host",
  "rules.add": "Add rule",
  "rules.change": "Enable or disable rule",
  "rules.remove": "Remove rule",
  "pools.set": "Add or change resource pool",
  "pools.remove": "Remove resource pool",
  "pools.assign": "Add VMs to resource pool",
  "pools.release": "Remove VM from resource pool",
  "storage.apply-balance": "Balance storage pools",
  "drills.create": "Run drill",
  "storage.drain": "Move disks out of storage pool",
  "storage.remove-leftover": "Delete unused disk file",
  "accounts.login": "Log in",
  "accounts.login-by-token": "Log in with a token",
  "accounts.login-by-provider": "Log in with OpenID",
  "accounts.logout": "Log out",
  "accounts.change-password": "Change password",
  "users.add": "Add user",
  "users.change": "Change user",
  "users.remove": "Remove user",
  "tokens.add": "Create token",
  "tokens.remove": "Revoke token",
};

const variants: Readonly<Record<string, string>> = {
  "maintenance.change enter": "Enter maintenance mode",
  "maintenance.change exit": "Exit maintenance mode",
  "vms.power start": "Start",
  "vms.power shutdown": "Shut down",
  "vms.power reboot": "Reboot",
  "vms.power reset": "Reset",
  "vms.power suspend": "Suspend",
  "vms.power resume": "Resume",
  "vms.power power-off": "Power off",
  ...Object.fromEntries(Object.entries(bulkTitles).map(([action, title]) => [`bulk.create ${action}`, title])),
  "power.change standby": "Enter standby",
  "power.change wake": "Wake up",
  "power.change test-wake": "Test wake-up",
};

/**
 * @param action ID of the operation. Entries of other versions may contain unknown IDs.
 * @param verb variant of the operation, such as `reboot`.
 */
export const actionTitle = (action: string, verb = ""): string =>
  variants[`${action} ${verb}`] ?? new Map<string, string>(Object.entries(titles)).get(action) ?? action;

/** Splits the subject of an audit entry into the variant of the action, such as `reboot`, and its target. */
export function auditTarget({ action, subject }: { readonly action: string; readonly subject: string }): {
  readonly verb: string | undefined;
  readonly target: string;
} {
  const words = subject.split(" ");
  const isVerb = (word: string | undefined): boolean => `${action} ${word ?? ""}` in variants;
  if (isVerb(words.at(-1))) return { verb: words.at(-1), target: words.slice(0, -1).join(" ") };
  if (isVerb(words[0])) return { verb: words[0], target: words.slice(1).join(" ") };
  return { verb: undefined, target: subject };
}
