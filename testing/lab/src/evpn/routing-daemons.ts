import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { DAEMON_START_TIMEOUT_MS } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { run, runUnchecked } from "../process/run.ts";
import { waitFor } from "../process/wait.ts";
import type { SpeakerPlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { withOwnRun } from "../world/own-run.ts";
import { frrConfiguration } from "./frr-configuration.ts";
import { ensureSpeakerDevices } from "./leaf-devices.ts";

const PROGRAMS = "/usr/lib/frr";
const RUN = "/run/frr";
export const ZEBRA = "zebra";
const DAEMONS = [ZEBRA, "bgpd"] as const;

/** Call this after bridges, cables and gateways exist, because FRR reads them from the kernel. */
export async function ensureSpeaker(context: LabContext, speaker: SpeakerPlan): Promise<void> {
  await ensureSpeakerDevices(context, speaker);
  const { node, folder } = speaker;
  mkdirSync(folder, { recursive: true });
  const tenants = context.plan.gateways.filter(({ kind }) => kind === "anycast").map(({ segment }) => segment);
  const configuration = frrConfiguration(speaker, tenants, RUN);
  for (const daemon of DAEMONS) writeFileSync(join(folder, `${daemon}.conf`), configuration[daemon]);
  // The daemons drop their root privileges.
  await run(["chown", "-R", "frr:frr", folder], { signal: context.signal });
  for (const daemon of DAEMONS) {
    await ensureDaemon(context, {
      node: node.name,
      role: daemon,
      command: withOwnRun(node, [`${PROGRAMS}/${daemon}`, "-P", "0", "-f", `${RUN}/${daemon}.conf`]),
      logFile: join(folder, `${daemon}.out`),
      ownLogFile: join(folder, `${daemon}.log`),
      isReady: async () =>
        (await runUnchecked(vtysh(speaker, "show version", daemon), { signal: context.signal })).exitCode === 0,
    });
  }
}

function vtysh({ folder }: SpeakerPlan, command: string, daemon?: string): readonly string[] {
  return ["vtysh", "--vty_socket", folder, ...(daemon === undefined ? [] : ["-d", daemon]), "-c", command];
}

/**
 * Pings every machine from its gateways. Leaves learn a machine's address from its first packet, but the lab's guests
 * and clients send nothing on their own.
 */
export async function pingMachines({ plan, signal }: LabContext): Promise<void> {
  for (const machine of [...plan.vms, ...plan.clients]) {
    const gateway = plan.gateways.find(
      ({ kind, address }) => kind === "anycast" && address === machine.gateway?.address,
    );
    const leaves = [...plan.speakers, ...plan.lisp].filter(({ node }) =>
      gateway?.members.some((member) => member.node === node),
    );
    for (const { node } of leaves)
      for (const address of [machine.address, machine.address6 ?? []].flat())
        await runUnchecked(inNamespace(node.namespace, ["ping", "-c1", "-W1", address]), { signal });
  }
}

export async function awaitSessions(context: LabContext): Promise<void> {
  const { speakers } = context.plan;
  for (const speaker of speakers) {
    const hasAllRoutes = async (): Promise<true | undefined> => {
      const routes = await run(["ip", "-n", speaker.node.namespace, "route", "show"], { signal: context.signal });
      const others = speakers.filter((other) => other !== speaker);
      return others.every(({ loopback }) => routes.includes(`${loopback} `)) ? true : undefined;
    };
    const options = { timeoutMs: DAEMON_START_TIMEOUT_MS, signal: context.signal };
    if ((await waitFor(hasAllRoutes, options)) === true) continue;
    throw new LabError("lab.daemon", `${speaker.node.name} has no BGP routes to all routers of the fabric`, {
      hint: `Read ${join(speaker.folder, "bgpd.log")}, or run: ${vtysh(speaker, "show bgp summary").join(" ")}`,
    });
  }
}
