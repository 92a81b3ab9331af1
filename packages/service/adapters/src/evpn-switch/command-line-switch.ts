import { isIP } from "node:net";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { EvpnRoute } from "@trunkline/fabric";
import type { EvpnSwitch } from "@trunkline/ports";
import type { HostShell } from "../shell/host-shell.ts";
import { eos } from "./eos.ts";
import { junos } from "./junos.ts";
import { wordsOf } from "./network-os.ts";
import type { NetworkOs } from "./network-os.ts";
import { nxOs } from "./nx-os.ts";
import { sharedLimits } from "@trunkline/ports";

const systems = { eos, "nx-os": nxOs, junos } as const satisfies Readonly<Record<string, NetworkOs>>;

export function commandLineSwitch(name: string, platform: keyof typeof systems, shell: HostShell): EvpnSwitch {
  const system: NetworkOs = systems[platform];
  const vrfs = new Map<string, string>();
  const askWith =
    (signal: AbortSignal) =>
    async (command: string): Promise<string> => {
      signal.throwIfAborted();
      const options = { timeoutMs: sharedLimits.shellMs, signal };
      const output = await shell.run(wordsOf(command), options).catch((error: unknown) => {
        signal.throwIfAborted();
        throw silent(name, messageOf(error));
      });
      if (output.status === sshFailed) throw silent(name, output.stderr.trim());
      return output.stdout.replaceAll("\r", "");
    };
  return {
    name,
    lookUp: async (macs, signal) => {
      const reported = await system.lookUp(askWith(signal), macs);
      if (reported === undefined) return undefined;
      const { vrfs: seen, ...evpnTable } = reported;
      for (const [address, vrf] of seen) vrfs.set(address, vrf);
      return { device: name, ...evpnTable };
    },
    routesTo: async (addresses, signal) => {
      const routes: EvpnRoute[] = [];
      for (const address of addresses.filter((one) => isIP(one) !== 0)) {
        const vteps = await system.routeTo(askWith(signal), address);
        if (vteps !== undefined) routes.push({ device: name, address, vteps });
      }
      return routes;
    },
    ask: async (address, signal) => {
      if (isIP(address) !== 0) await askWith(signal)(system.ping(address, vrfs.get(address)));
    },
  };
}

/** Exit status of ssh for connection errors (ssh(1), EXIT STATUS). */
const sshFailed = 255;

const silent = (name: string, why: string): TrunklineError =>
  new TrunklineError("switch.silent", `${name} does not run commands: ${why}`, {
    hint: "Check that its user can log in with a key, and may run show and ping",
  });
