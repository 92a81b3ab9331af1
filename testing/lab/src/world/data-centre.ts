/** Two traits of real networks: VM networks carry broadcasts, and switches accept only the addresses of cards and guests. */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { isInSubnet } from "../topology/ipv4.ts";
import type { CableEnd, LabPlan } from "../topology/lab-plan.ts";
import { ensureProgram } from "./c-program.ts";
import { inNamespace } from "./namespaces.ts";

const SENDERS_LOG = "senders.log";

const endsOf = ({ cables }: LabPlan): readonly CableEnd[] => cables.flatMap(({ a, b }) => [a, b]);

/** Each client in the network of a VM repeats its address by ARP once per second. */
export async function ensureBroadcasts(context: LabContext): Promise<void> {
  const { plan } = context;
  for (const { node, device, address: prefixed } of endsOf(plan)) {
    const address = node.kind === "client" ? prefixed?.split("/")[0] : undefined;
    if (address === undefined || !plan.vms.some(({ segment }) => isInSubnet(address, segment.subnet))) continue;
    await ensureDaemon(context, {
      node: node.name,
      role: `broadcasts-${device}`,
      command: inNamespace(node.namespace, ["busybox", "arping", "-q", "-U", "-I", device, address]),
      logFile: join(node.folder, "broadcasts.log"),
      isReady: async () => true,
    });
  }
}

/** Starts host/senders.c on each host. */
export async function watchSenders(context: LabContext): Promise<void> {
  const program = await ensureProgram(context, "senders");
  for (const { node } of context.plan.hosts) {
    const cables = endsOf(context.plan).flatMap((end) => (end.node.name === node.name ? end.device : []));
    const logFile = join(node.folder, SENDERS_LOG);
    const command = inNamespace(node.namespace, [program, ...cables]);
    const isReady = async (): Promise<boolean> => readFileSync(logFile, "utf8").includes("ready");
    if (cables.length > 0) await ensureDaemon(context, { node: node.name, role: "senders", command, logFile, isReady });
  }
}

/** Returns the source addresses that hosts have sent, although they belong to no card or guest, such as "kvm1: MAC on eno3". */
export function foreignSenders(labFolder: string): readonly string[] {
  const logs = readdirSync(labFolder)
    .map((node) => ({ node, file: join(labFolder, node, SENDERS_LOG) }))
    .flatMap(({ node, file }) => (existsSync(file) ? { node, text: readFileSync(file, "utf8") } : []));
  const isOfGuest = (address: string): boolean => logs.some(({ text }) => text.includes(`guest ${address}`));
  return logs.flatMap(({ node, text }) =>
    [...text.matchAll(/^foreign (\S+) on (.*)$/gm)].flatMap(([, address = "", cable]) =>
      isOfGuest(address) ? [] : `${node}: ${address} on ${cable}`,
    ),
  );
}
