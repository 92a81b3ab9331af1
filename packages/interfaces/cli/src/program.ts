import { Command, Help, Option } from "commander";
import { chooseOwnHosts } from "./access/own-hosts.ts";
import { chooseServiceFolder } from "./access/installed-service.ts";
import { chooseSimulation } from "./access/running-simulation.ts";
import { commandGroups, mainCommands, secondNames } from "./command-groups.ts";
import type { CommandGroup } from "./command-groups.ts";
import { commandIn } from "./command-line.ts";
import { version } from "./version.ts";
import { refuseServer } from "./access/local-commands.ts";

/** @param args command line. Without a command in the line, the tree contains all commands. */
export async function buildProgram(args: readonly string[] = []): Promise<Command> {
  const groups = groupsIn(args);
  return await programOf(groups.length > 0 ? groups : commandGroups);
}

export const groupsIn = (args: readonly string[]): readonly CommandGroup[] =>
  commandGroups.filter(({ commands, aliases = [] }) => [...commands, ...aliases].includes(commandIn(args) ?? ""));

export async function programOf(groups: readonly Pick<CommandGroup, "load">[]): Promise<Command> {
  const program = new Command("trunkline")
    .description("Live migration and load balancing for libvirt/KVM clusters, including their network")
    .option("--json", "print one JSON document on standard output")
    .option("-v, --verbose", "print more details")
    .option("--inventory <file>", "file with hosts, switches and links")
    .option("--lab <lab>", "name of the lab")
    .option("--state <folder>", "folder with the data of Trunkline")
    .option("--server <url>", "controller (default: the one that uses the state folder)")
    .version(version, "-V, --version", "print the version")
    .showSuggestionAfterError(false)
    .configureHelp({ showGlobalOptions: true, subcommandTerm })
    .addHelpText("after", firstSteps)
    .exitOverride()
    .hook("preAction", refuseServer)
    .hook("preAction", chooseOwnHosts)
    .hook("preAction", chooseServiceFolder)
    .hook("preAction", chooseSimulation);
  for (const add of await Promise.all(groups.map(async ({ load }) => await load()))) add(program);
  inheritSettings(program);
  return program;
}

const firstSteps = `
First steps:
  trunkline demo                         try Trunkline without hosts
  trunkline host add root@kvm1           or add your own hosts
  trunkline status                       see problems and the next step
  trunkline drill                        prove the hosts with a throw-away VM
  trunkline migrate VM --dry-run         check a migration; changes nothing
  trunkline host maintenance enter HOST  migrate all VMs away from a host
  trunkline help --all                   list all commands and the manual`;

/** Leaves out aliases and the "[options]" of every command, so that the descriptions have room. */
function subcommandTerm(command: Command): string {
  const names = command.registeredArguments.map((argument) => {
    const name = `${argument.name().includes("|") ? "choice" : argument.name()}${argument.variadic ? "..." : ""}`;
    return argument.required ? `<${name}>` : `[${name}]`;
  });
  return command.parent?.parent === null ? command.name() : [command.name(), ...names].join(" ");
}

/** Command tree with names and descriptions only. It is sufficient for command lines without a command. */
export async function outlinedProgram(listed: "main" | "all" = "main"): Promise<Command> {
  const { outline } = await import("./outline.ts");
  const outlined = await programOf([
    {
      load: async () => (program) => {
        for (const { usage, about, aliases } of outline) {
          const command = program.command(usage).description(about).aliases(aliases);
          if (listed === "all") command.helpGroup(groupsIn([command.name()])[0]?.heading ?? "");
        }
      },
    },
  ]);
  const isListed = (command: Command): boolean =>
    listed === "all" ? !secondNames.includes(command.name()) : mainCommands.includes(command.name());
  return outlined.configureHelp({
    ...outlined.configureHelp(),
    formatHelp: (command, helper) => {
      helper.visibleCommands = ({ commands }) => commands.filter(isListed);
      return Help.prototype.formatHelp.call(helper, command, helper);
    },
  });
}

/**
 * Commander copies exitOverride only to subcommands that are created later. Global options are accepted in any
 * position.
 */
function inheritSettings(command: Command): void {
  for (const child of command.commands) {
    child.copyInheritedSettings(command);
    for (const option of [
      "--json",
      "-v, --verbose",
      "--inventory <file>",
      "--lab <lab>",
      "--state <folder>",
      "--server <url>",
    ]) {
      const inherited = new Option(option).hideHelp();
      if (child.options.every(({ long }) => long !== inherited.long)) child.addOption(inherited);
    }
    inheritSettings(child);
    // The help of a group is about its commands.
    if (child.commands.length > 0) child.configureHelp({ subcommandTerm });
  }
}
