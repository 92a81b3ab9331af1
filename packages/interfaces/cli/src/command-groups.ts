/**
 * Maps commands to the files that define them, so that a command loads only its own file. The order is that of
 * `trunkline help --all`.
 */
import type { Command } from "commander";

export interface CommandGroup {
  /** Heading in the list of commands. */
  readonly heading: string;
  readonly commands: readonly string[];
  readonly aliases?: readonly string[];
  readonly load: () => Promise<(program: Command) => void>;
}

/** The commands that `trunkline --help` lists. */
export const mainCommands: readonly string[] = [
  "demo",
  "serve",
  "status",
  "drill",
  "help",
  "host",
  "vm",
  "migrate",
  "balance",
  "failover",
  "rule",
  "automation",
  "network",
  "alarm",
  "task",
  "setting",
];

/** Commands that the help lists only under `network` and `host`. */
export const secondNames: readonly string[] = ["switch", "power-control", "power-account"];

const under = (heading: string, groups: readonly Omit<CommandGroup, "heading">[]): readonly CommandGroup[] =>
  groups.map((group) => ({ ...group, heading }));

export const commandGroups: readonly CommandGroup[] = [
  ...under("Get started:", [
    { commands: ["demo"], load: async () => (await import("./demo/demo-command.ts")).addDemoCommand },
    { commands: ["serve"], load: async () => (await import("./commands/serve.ts")).addServeCommand },
    { commands: ["status"], load: async () => (await import("./commands/status.ts")).addStatusCommand },
    { commands: ["drill"], load: async () => (await import("./commands/drill.ts")).addDrillCommand },
    { commands: ["doctor"], load: async () => (await import("./commands/doctor.ts")).addDoctorCommand },
    { commands: ["help"], load: async () => (await import("./commands/help.ts")).addHelpCommand },
  ]),
  ...under("Hosts and VMs:", [
    { commands: ["host"], load: async () => (await import("./commands/hosts/host.ts")).addHostCommands },
    { commands: ["vm"], load: async () => (await import("./commands/vms/vm.ts")).addVmCommands },
    { commands: ["find"], load: async () => (await import("./commands/find.ts")).addFindCommand },
    { commands: ["manager"], load: async () => (await import("./commands/hosts/manager.ts")).addManagerCommands },
  ]),
  ...under("Migration:", [
    { commands: ["migrate"], load: async () => (await import("./commands/vms/migrate.ts")).addMigrateCommand },
    {
      commands: ["migration"],
      aliases: ["move"],
      load: async () => (await import("./commands/vms/move.ts")).addMoveCommands,
    },
    { commands: ["batch"], load: async () => (await import("./commands/vms/batch.ts")).addBatchCommands },
    { commands: ["bulk"], load: async () => (await import("./commands/vms/bulk.ts")).addBulkCommands },
  ]),
  ...under("Cluster:", [
    {
      commands: ["balance"],
      aliases: ["drs"],
      load: async () => (await import("./commands/automation/balance.ts")).addBalanceCommand,
    },
    {
      commands: ["failover"],
      aliases: ["ha"],
      load: async () => (await import("./commands/automation/ha.ts")).addHaCommands,
    },
    {
      commands: ["standby"],
      aliases: ["dpm"],
      load: async () => (await import("./commands/automation/dpm.ts")).addDpmCommands,
    },
    { commands: ["rule"], load: async () => (await import("./commands/automation/rule.ts")).addRuleCommands },
    { commands: ["pool"], load: async () => (await import("./commands/automation/pool.ts")).addPoolCommands },
    {
      commands: ["automation"],
      load: async () => (await import("./commands/automation/automation.ts")).addAutomationCommands,
    },
  ]),
  ...under("Network and storage:", [
    {
      commands: ["network"],
      aliases: ["fabric"],
      load: async () => (await import("./commands/network/fabric.ts")).addFabricCommands,
    },
    { commands: ["switch"], load: async () => (await import("./commands/network/switch.ts")).addSwitchCommands },
    { commands: ["disk"], load: async () => (await import("./commands/storage/disk.ts")).addDiskCommands },
    { commands: ["storage"], load: async () => (await import("./commands/storage/storage.ts")).addStorageCommands },
  ]),
  ...under("Monitoring:", [
    { commands: ["alarm"], load: async () => (await import("./commands/alarm.ts")).addAlarmCommands },
    { commands: ["task"], load: async () => (await import("./commands/task.ts")).addTaskCommands },
    { commands: ["audit"], load: async () => (await import("./commands/audit.ts")).addAuditCommands },
  ]),
  ...under("Administration:", [
    { commands: ["setting"], load: async () => (await import("./commands/setting.ts")).addSettingCommands },
    { commands: ["user", "token"], load: async () => (await import("./commands/account.ts")).addAccountCommands },
    {
      commands: ["power-control"],
      load: async () => (await import("./commands/hosts/power-control.ts")).addPowerControlCommands,
    },
    {
      commands: ["power-account"],
      load: async () => (await import("./commands/hosts/power-account.ts")).addPowerAccountCommands,
    },
    { commands: ["store"], load: async () => (await import("./commands/store.ts")).addStoreCommands },
    {
      commands: ["support-bundle"],
      load: async () => (await import("./commands/support-bundle.ts")).addSupportBundleCommand,
    },
    { commands: ["completion"], load: async () => (await import("./commands/completion.ts")).addCompletionCommand },
  ]),
  ...under("Planning and testing:", [
    { commands: ["plan"], load: async () => (await import("./commands/plan.ts")).addPlanCommand },
    { commands: ["snapshot"], load: async () => (await import("./commands/snapshot.ts")).addSnapshotCommands },
    { commands: ["simulate"], load: async () => (await import("./commands/trials/simulate.ts")).addSimulateCommand },
    { commands: ["lab"], load: async () => (await import("./commands/trials/lab.ts")).addLabCommands },
  ]),
];
