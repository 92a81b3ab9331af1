import { run, runUnchecked } from "../process/run.ts";
import type { CableEnd, CablePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "./namespaces.ts";

export async function ensureCable(cable: CablePlan, signal: AbortSignal | undefined): Promise<void> {
  const { a, b } = cable;
  const show = ["ip", "-n", a.node.namespace, "link", "show", "dev", a.device];
  if ((await runUnchecked(show, { signal })).exitCode !== 0) {
    const [near, far] = cable.latency?.devices ?? [];
    const add = async (device: string, ...peer: readonly string[]): Promise<void> => {
      const pair = ["name", device, "type", "veth", "peer", "name", ...peer];
      await run(["ip", "-n", a.node.namespace, "link", "add", ...pair], { signal });
    };
    // The first end is created last, because its existence marks a complete cable.
    if (far !== undefined) await add(far, b.device, "netns", b.node.namespace);
    await (near === undefined ? add(a.device, b.device, "netns", b.node.namespace) : add(a.device, near));
  }
  for (const end of [a, b]) {
    const lines = [`link set ${end.device} ${cable.mtu === undefined ? "" : `mtu ${cable.mtu} `}up`];
    if (end.address !== undefined) lines.push(`address replace ${end.address} dev ${end.device}`);
    if (end.address6 !== undefined) lines.push(addressLine6(end.address6, end.device));
    await run(["ip", "-n", end.node.namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
    await turnOffloadOff(end.node.namespace, end.device, signal);
  }
}

/**
 * A command of `ip -batch`. Duplicate address detection (RFC 4862, 5.4) is off, because gateway members share
 * addresses.
 */
export const addressLine6 = (address6: string, device: string): string =>
  `address replace ${address6} dev ${device} nodad`;

/** With the userspace datapath nothing fills in offloaded checksums, so TCP would fail while ping works. */
export async function turnOffloadOff(
  namespace: string,
  device: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  await run(inNamespace(namespace, ["ethtool", "-K", device, "tx", "off"]), { signal });
}

export async function setLink(namespace: string, device: string, state: "up" | "down"): Promise<void> {
  await run(["ip", "-n", namespace, "link", "set", "dev", device, state]);
}

/**
 * The bucket holds 20 ms, so that coarse kernel timers do not reduce the rate. The queue holds 100 ms, after which
 * frames are dropped as on a switch (tc-tbf(8)).
 */
export async function shape({ node, device }: CableEnd, bps: number, signal: AbortSignal | undefined): Promise<void> {
  const burst = Math.max(32_768, Math.round(bps / 8 / 50));
  const bucket = ["tbf", "rate", `${Math.round(bps)}bit`, "burst", String(burst), "latency", "100ms"];
  await run(inNamespace(node.namespace, ["tc", "qdisc", "replace", "dev", device, "root", ...bucket]), { signal });
}

export async function unshape({ node, device }: CableEnd, signal: AbortSignal | undefined): Promise<void> {
  await run(inNamespace(node.namespace, ["tc", "qdisc", "replace", "dev", device, "root", "noqueue"]), { signal });
}
