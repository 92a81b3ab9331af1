import type { Command } from "commander";
import type { GlobalOptions } from "../../context.ts";
import type { AddOptions, ReadOptions } from "./switch-actions.ts";

/** Loaded late, so that the other commands of `network` start without SNMP. */
const actions = async () => await import("./switch-actions.ts");

/** @param parent the command `network`, or the program for the older name. */
export function addSwitchCommands(parent: Command): void {
  const group = parent.command("switch").description("physical switches, read by SNMP");
  group
    .command("list")
    .description("list all switches and their state")
    .action(async (_: unknown, command: Command) => {
      await (await actions()).list(command.optsWithGlobals<GlobalOptions>());
    });
  group
    .command("show")
    .argument("<switch>", "name of the switch")
    .description("show ports, VLANs, neighbours and load, as last read")
    .action(async (name: string, _: unknown, command: Command) => {
      await (await actions()).show(name, command.optsWithGlobals<GlobalOptions>());
    });
  withLogin(
    group
      .command("add")
      .argument("<switch>", "name of the switch, as in the inventory and the fabric document")
      .option("--address <address>", "ADDRESS[:PORT], if the name cannot be resolved")
      .option("--no-check", "add the switch even if it does not answer")
      .description("add a switch, which is then read regularly; its login is stored encrypted"),
  ).action(async (name: string, _: unknown, command: Command) => {
    await (await actions()).add(name, command.optsWithGlobals<AddOptions>());
  });
  withLogin(
    group
      .command("test")
      .argument("<switch>", "name of an added switch, or ADDRESS[:PORT] with a login")
      .description("show which data a switch hides, and the configuration that makes it visible"),
  ).action(async (name: string, _: unknown, command: Command) => {
    await (await actions()).test(name, command.optsWithGlobals<ReadOptions>());
  });
  withLogin(
    group
      .command("read")
      .argument(
        "<address>",
        "ADDRESS[:PORT] of the switch; for Open vSwitch the address of its database, unix:PATH or tcp:HOST:PORT",
      )
      .description("read a switch once; needs no inventory and no controller"),
  ).action(async (address: string, _: unknown, command: Command) => {
    await (await actions()).read(address, command.optsWithGlobals<ReadOptions>());
  });
  group
    .command("remove")
    .argument("<switch>", "name of the switch")
    .description("remove a switch and its login")
    .action(async (name: string, _: unknown, command: Command) => {
      (await actions()).remove(name, command.optsWithGlobals<GlobalOptions>());
    });
}

/** Reads secrets from files, because other users can see command lines. */
function withLogin(command: Command): Command {
  return command
    .option("--community-file <file>", "SNMP v2c: file with the community")
    .option("--v3-user <name>", "SNMP v3, with authentication and privacy")
    .option("--v3-auth-file <file>", "file with the authentication passphrase")
    .option("--v3-priv-file <file>", "file with the privacy passphrase")
    .option("--v3-auth-protocol <sha|sha224|sha256|sha384|sha512|md5>", "default: sha")
    .option("--v3-priv-protocol <aes|aes256b|aes256r|des>", "default: aes (128 bits)")
    .option("--v3-context <name>", "SNMP context, if the switch has several")
    .option("--ssh-user <name>", "use ssh instead of SNMP, for a switch that runs Linux");
}
