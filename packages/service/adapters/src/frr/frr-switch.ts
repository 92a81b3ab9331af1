/**
 * Reads the EVPN tables of a switch or router with FRR. All queries of a reading run in one command, so only one login
 * is needed.
 */
import { isIP } from "node:net";
import { TrunklineError, messageOf, shellWord } from "@trunkline/model";
import type { EvpnMac, EvpnRoute } from "@trunkline/fabric";
import type { EvpnSwitch } from "@trunkline/ports";
import type { z } from "zod";
import { sharedLimits } from "@trunkline/ports";
import { inSystemPath, neverRan } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import {
  addressesOf,
  addressesSchema,
  detailsIn,
  detectionIn,
  hasDetails,
  macsOf,
  macsSchema,
  routesSchema,
  segmentsSchema,
  vnisSchema,
  vtepIn,
} from "./frr-tables.ts";

export function frrSwitch(name: string, shell: HostShell, vtySocket?: string): EvpnSwitch {
  const vtysh = ["vtysh", ...(vtySocket === undefined ? [] : ["--vty_socket", vtySocket]), "-c"];

  const run = async (script: string, signal: AbortSignal): Promise<string> => {
    signal.throwIfAborted();
    const output = await shell
      .run(inSystemPath(["sh", "-c", script]), { timeoutMs: sharedLimits.shellMs, signal })
      .catch((error: unknown) => {
        signal.throwIfAborted();
        throw silent(name, messageOf(error));
      });
    if (neverRan.includes(output.status)) throw silent(name, output.stderr.trim());
    return output.stdout;
  };
  const answers = async (commands: readonly (readonly string[])[], signal: AbortSignal): Promise<readonly string[]> => {
    const script = commands.map((words) => `${words.map(shellWord).join(" ")} 2>/dev/null; printf '\\n${mark}\\n'`);
    return (await run(script.join("; "), signal)).split(`\n${mark}\n`).slice(0, commands.length);
  };
  const withDetails = async (
    macs: readonly EvpnMac[],
    tables: z.output<typeof macsSchema>,
    signal: AbortSignal,
  ): Promise<readonly EvpnMac[]> => {
    const asked = macs.filter((one) => hasDetails(tables, one));
    if (asked.length === 0) return macs;
    const questions = asked.map(({ mac, vni }) => [...vtysh, `show evpn mac vni ${vni} mac ${mac}`]);
    const [now = "", ...texts] = await answers([dateCommand, ...questions], signal);
    return macs.map((one) => ({ ...one, ...detailsIn(texts[asked.indexOf(one)] ?? "", now) }));
  };
  const vrfs = new Map<string, string>();

  return {
    name,
    lookUp: async (macs, signal) => {
      const [vnis, detection = "", macTables, addressTables, segmentList] = await answers(
        questions.map((question) => [...vtysh, question]),
        signal,
      );
      const known = vnisSchema.safeParse(jsonIn(vnis)).data ?? [];
      const vteps = known.flatMap(({ vtepIp, localVtepIp }) => vtepIp ?? localVtepIp ?? []);
      if (vteps.length === 0) return undefined;
      const wanted = new Set(macs);
      const addresses = addressesOf(addressesSchema.safeParse(jsonIn(addressTables)).data ?? {}, wanted);
      for (const { address, vni } of addresses) {
        const found = known.find((one) => one.vni === vni);
        vrfs.set(address, found?.tenantVrf ?? found?.vrf ?? defaultVrf);
      }
      const tables = macsSchema.safeParse(jsonIn(macTables)).data ?? {};
      const segments = segmentsSchema.safeParse(jsonIn(segmentList)).data ?? [];
      const output = detectionIn(detection);
      return {
        device: name,
        vteps: [...new Set(vteps)],
        macs: await withDetails(macsOf(tables, wanted, segments), tables, signal),
        addresses,
        detection: output,
      };
    },
    routesTo: async (addresses, signal) => {
      const wanted = addresses.filter((address) => isIP(address) !== 0);
      if (wanted.length === 0) return [];
      const output = await answers(
        wanted.map((address) => [...vtysh, routeQuestion(address)]),
        signal,
      );
      return wanted.flatMap((address, at): readonly EvpnRoute[] => {
        // FRR prints one JSON object for each VRF: `{}` without a route, nothing if the routes are unknown.
        const tables = (output[at] ?? "").split(/\n(?=\{)/).flatMap((text) => {
          const { data } = routesSchema.safeParse(jsonIn(text));
          return data === undefined ? [] : [data];
        });
        const routes = tables.flatMap((table) => Object.values(table).flat());
        const vteps = routes.flatMap(({ nexthops }) =>
          nexthops.flatMap(({ ip }) => (ip === undefined ? [] : vtepIn(ip))),
        );
        return tables.length === 0 ? [] : [{ device: name, address, vteps }];
      });
    },
    ask: async (address, signal) => {
      const version = isIP(address);
      if (version === 0) return;
      const vrf = vrfs.get(address) ?? defaultVrf;
      const inVrf = vrf === defaultVrf ? [] : ["ip", "vrf", "exec", vrf];
      const ping = [...inVrf, "ping", `-${version}`, "-c1", "-W1", address];
      // A VM that drops pings still answers ARP, which is enough to update the tables.
      await run(`${ping.map(shellWord).join(" ")} >/dev/null 2>&1; true`, signal);
    },
  };
}

const questions = [
  "show evpn vni detail json",
  "show evpn",
  "show evpn mac vni all json",
  "show evpn arp-cache vni all json",
  "show evpn es json",
] as const;
/** Prints the time in FRR's format, ctime(3), which is always English. */
const dateCommand = ["env", "LC_ALL=C", "date", "+%a %b %e %T %Y"] as const;
const mark = "--trunkline--";
const defaultVrf = "default";

const routeQuestion = (address: string): string =>
  isIP(address) === 6 ? `show ipv6 route vrf all ${address}/128 json` : `show ip route vrf all ${address}/32 json`;

function silent(name: string, why: string): TrunklineError {
  return new TrunklineError("switch.silent", `${name} does not run commands: ${why}`, {
    hint: "Check that the switch can be reached, and that its user may run vtysh",
  });
}

function jsonIn(text = ""): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
