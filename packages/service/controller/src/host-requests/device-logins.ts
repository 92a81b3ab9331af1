/** Requests that set up the logins to hosts and switches. */
import { hostDestination, typedName } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type { SwitchAnswer } from "@trunkline/model";
import type { DeviceSetup, World } from "@trunkline/ports";
import type { SshPlane, SwitchPlane, SwitchTest } from "../plane/setup-plane.ts";

export function setupOf({ setup }: Pick<World, "setup">): DeviceSetup {
  if (setup !== undefined) return setup;
  throw new TrunklineError("usage.invalid", "a simulated cluster cannot use real devices", {
    hint: "Start a controller for real hosts with: trunkline serve",
  });
}

export function sshRequests(world: Pick<World, "setup">): SshPlane {
  const test: SshPlane["test"] = async (address, signal) => {
    const { uri } = hostDestination(address);
    return { uri, name: typedName(address) ?? null, ssh: (await world.setup?.ssh.test(uri, signal)) ?? null };
  };
  return {
    test,
    trustHost: async (address, fingerprint, signal) => {
      await world.setup?.ssh.trustHost(hostDestination(address).uri, fingerprint, signal);
      return await test(address, signal);
    },
    createKey: async (address, signal) => {
      await world.setup?.ssh.createKey(hostDestination(address).uri, signal);
      return await test(address, signal);
    },
  };
}

export function switchRequests(world: Pick<World, "setup">): SwitchPlane {
  const refuseKnown = (name: string): void => {
    if (setupOf(world).switches.has(name))
      throw new TrunklineError("switch.exists", `there is already a switch "${name}"`, {
        hint: "To change its login, remove the switch and add it again.",
      });
  };
  const unknown = (name: string): TrunklineError =>
    new TrunklineError("switch.unknown", `there is no switch "${name}"`);
  return {
    add: async (name, access, signal) => {
      const { switches } = setupOf(world);
      refuseKnown(name);
      const answer = await switches.read(access, signal);
      // Another request may have added the switch in the meantime.
      refuseKnown(name);
      switches.set(name, access);
      return testOf(name, answer);
    },
    test: async (name, signal) => {
      if (world.setup === undefined) throw unknown(name);
      const { switches } = world.setup;
      return testOf(name, await switches.read(switches.open(name), signal));
    },
    remove: (name) => {
      if (world.setup?.switches.remove(name) !== true) throw unknown(name);
    },
  };
}

const testOf = (name: string, { reading, remarks }: SwitchAnswer): SwitchTest => ({
  name,
  ports: reading.ports.length,
  vlans: reading.sources.vlans === null ? null : reading.vlans.length,
  neighbours: reading.neighbours.length,
  hidden: remarks,
});
