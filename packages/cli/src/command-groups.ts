/**
 * Maps commands to the files that define them, so that a command loads only its own file. The order is that of
 * `trunkline --help`.
 */
import type { Command } from "commander";

export interface CommandGroup {
  readonly commands: readonly string[];
  readonly load: () => Promise<(program: Command) => void>;
}

export const commandGroups: readonly CommandGroup[] = [
  { commands: ["serve"], load: async () => (await import("./commands/serve.ts")).addServeCommand },
  { commands: ["host"], load: async () => (await import("./commands/host.ts")).addHostCommands },
  { commands: ["switch"], load: async () => (await import("./commands/switch.ts")).addSwitchCommands },
  { commands: ["manager"], load: async () => (await import("./commands/manager.ts")).addManagerCommands },
  { commands: ["find"], load: async () => (await import("./commands/find.ts")).addFindCommand },
  { commands: ["vm"], load: async () => (await import("./commands/vm.ts")).addVmCommands },
  { commands: ["migrate"], load: async () => (await import("./commands/migrate.ts")).addMigrateCommand },
  { commands: ["move"], load: async () => (await import("./commands/move.ts")).addMoveCommands },
  { commands: ["batch"], load: async () => (await import("./commands/batch.ts")).addBatchCommands },
  { commands: ["bulk"], load: async () => (await import("./commands/bulk.ts")).addBulkCommands },
  { commands: ["balance"], load: async () => (await import("./commands/balance.ts")).addBalanceCommand },
  { commands: ["plan"], load: async () => (await import("./commands/plan.ts")).addPlanCommand },
  { commands: ["dpm"], load: async () => (await import("./commands/dpm.ts")).addDpmCommands },
  { commands: ["rule"], load: async () => (await import("./commands/rule.ts")).addRuleCommands },
  { commands: ["pool"], load: async () => (await import("./commands/pool.ts")).addPoolCommands },
  { commands: ["disk"], load: async () => (await import("./commands/disk.ts")).addDiskCommands },
  { commands: ["storage"], load: async () => (await import("./commands/storage.ts")).addStorageCommands },
  { commands: ["alarm"], load: async () => (await import("./commands/alarm.ts")).addAlarmCommands },
  { commands: ["ha"], load: async () => (await import("./commands/ha.ts")).addHaCommands },
  { commands: ["automation"], load: async () => (await import("./commands/automation.ts")).addAutomationCommands },
  { commands: ["setting"], load: async () => (await import("./commands/setting.ts")).addSettingCommands },
  { commands: ["task"], load: async () => (await import("./commands/task.ts")).addTaskCommands },
  { commands: ["fabric"], load: async () => (await import("./commands/fabric.ts")).addFabricCommands },
  { commands: ["snapshot"], load: async () => (await import("./commands/snapshot.ts")).addSnapshotCommands },
  { commands: ["user", "token"], load: async () => (await import("./commands/account.ts")).addAccountCommands },
  {
    commands: ["power-account"],
    load: async () => (await import("./commands/power-account.ts")).addPowerAccountCommands,
  },
  { commands: ["audit"], load: async () => (await import("./commands/audit.ts")).addAuditCommands },
  { commands: ["store"], load: async () => (await import("./commands/store.ts")).addStoreCommands },
  { commands: ["lab"], load: async () => (await import("./commands/lab.ts")).addLabCommands },
  { commands: ["simulate"], load: async () => (await import("./commands/simulate.ts")).addSimulateCommand },
  { commands: ["completion"], load: async () => (await import("./commands/completion.ts")).addCompletionCommand },
  { commands: ["doctor"], load: async () => (await import("./commands/doctor.ts")).addDoctorCommand },
  {
    commands: ["support-bundle"],
    load: async () => (await import("./commands/support-bundle.ts")).addSupportBundleCommand,
  },
  { commands: ["help"], load: async () => (await import("./commands/help.ts")).addHelpCommand },
];
