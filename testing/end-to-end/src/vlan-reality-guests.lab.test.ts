/**
 * Compares the checks with reality for firewalls, spanning tree, tags of the guest, second MAC addresses and MTUs. In
 * each configuration, a Linux guest migrates with all blocks accepted. Before and afterwards, a guest on a third host
 * exchanges full-sized packets with it by TCP, at each of its IPv4 and IPv6 addresses.
 *
 * TRUNKLINE_SEED=7 draws other configurations.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findKernel, labDown, labUp, openLab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { linesOf } from "./testing/complete-hosts.fixture.ts";
import {
  addressesOf,
  causesOf,
  guestConfigurationsOf,
  guestScript,
  guestSetup,
  hostScript,
  switchScript,
} from "./testing/guest-configurations.fixture.ts";
import type { GuestConfiguration } from "./testing/guest-configurations.fixture.ts";

const seed = Number(process.env["TRUNKLINE_SEED"] ?? 1);
const name = `guests${process.pid}`;
/** The last parts of the addresses of app1, which migrates, and of app2. */
const [guest, peer] = [61, 62];
const accepted = ["bridge-firewall", "guest-vlan", "frame-size"].flatMap((rule) => ["--accept", rule]);
const forwardDelayMs = 15_000;
/** Results that depend on the load of the machine. */
const ofLoad = new Set(["distance", "convergence"]);

function on(machine: string, script: string, input = ""): string {
  const [program = "", ...words] = openLab(name).machineCommand(machine);
  return execFileSync(program, [...words, "sh", "-ec", script], { input, encoding: "utf8" });
}

const inside = (number: number, script: string): string =>
  on("adm", `nc -w 60 192.168.30.${number} 7001`, `{\n${script}\n} 2>&1; exit\n`);

/** Returns the addresses that do not echo the whole payload. */
function lostAt(addresses: readonly string[], seconds: number): readonly string[] {
  const tries = addresses.map(
    (address) => `(timeout ${seconds} nc ${address} 7 </data/payload | cmp -s - /data/payload && echo ${address}) &`,
  );
  const answered = inside(peer, `${tries.join("\n")}\nwait`).split("\n");
  return addresses.filter((address) => !answered.includes(address));
}

/** The guests' image has only the drivers of their devices. */
function moduleScript(): string {
  const listed = execFileSync(
    "modprobe",
    ["-S", findKernel().version, "--show-depends", "-a", "8021q", "bridge", "veth"],
    { encoding: "utf8" },
  );
  return [...new Set(listed.match(/\/\S+\.ko\S*/g))]
    .map((file) => execFileSync(file.endsWith(".zst") ? "zstd" : "xz", ["-dcf", file], { maxBuffer: Infinity }))
    .map((module) => `base64 -d >/data/m.ko <<END\n${module.toString("base64")}\nEND\ninsmod /data/m.ko`)
    .join("\n");
}

/** Holds the listening at the guest's tap until the next copy begins, as a host does whose tcpdump starts slowly. */
function listenOnlyDuringCopy(host: string): void {
  const copies = "grep -sc 'initiating migration' /var/log/libvirt/qemu/app1.log";
  const script = `#!/bin/sh
case "$*" in *-pneqt*) while [ "$(${copies})" = "${on(host, `${copies} || true`).trim()}" ]; do sleep 0.1; done ;; esac
exec /usr/bin/tcpdump "$@"
`;
  on(host, "cat >/usr/local/bin/tcpdump; chmod +x /usr/local/bin/tcpdump", script);
  onTestFinished(() => void on(host, "rm /usr/local/bin/tcpdump"));
}

describe.runIf(process.getuid?.() === 0)(`the checks of a guest's traffic, seed ${seed}`, () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-guests-"));
  let [source, target] = ["kvm1", "kvm2"];

  function configure(given: GuestConfiguration): void {
    on("sw", switchScript(given, target));
    for (const [role, host] of Object.entries({ source, target, peer: "kvm3" })) on(host, hostScript(given, role));
    inside(guest, guestScript(given, peer));
    inside(peer, guestScript(given, guest));
  }

  beforeAll(async () => {
    const usual = readFileSync(new URL("../../lab/topologies/linux-hosts.yaml", import.meta.url), "utf8");
    const quiet =
      "memoryMiB: 128\n    shell: true\n    recordsPerSecond: 0\n    patrol: { bufferMiB: 1, rateMiBps: 1 }";
    const topology = join(folder, "guests.yaml");
    writeFileSync(topology, usual.replaceAll("memoryMiB: 256", quiet).replace(/(app2\s+host:) kvm1/, "$1 kvm3"));
    await labUp({ name, topology });
    // With offloading, large segments would pass ports of any MTU.
    for (const host of ["kvm1", "kvm2", "kvm3"]) on(host, "ethtool -K eno3 tso off gso off");
    for (const number of [guest, peer]) inside(number, `${moduleScript()}\n${guestSetup(number)}`);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test.for([
    ["refused after the target has started QEMU", false, []],
    ["refused during a long copy", false, ["--rate", "30M"]],
    ["completed if the port has it", true, []],
  ] as const)("a migration with a VLAN that only listening finds is %s", async ([, portHasVlan, slowly]) => {
    const plain = { firewall: "none", spanningTree: "nowhere", hasSecondMac: false, mtu: 1500, portMtu: 1500 } as const;
    configure({ ...plain, hasTag: true, portHasVlan });
    if (slowly.length > 0) listenOnlyDuringCopy(source);
    const logOf = (host: string): string => on(host, "cat /var/log/libvirt/qemu/app1.log 2>/dev/null || true");
    const [sourceLog, targetLog] = [logOf(source), logOf(target)];
    const state = mkdtempSync(join(folder, "state-"));
    const words = ["migrate", "app1", "--to", target, ...slowly, "--json", "--lab", name, "--state", state];
    const { outcome, runsOn, checks } = (await new RunningCommand(words).ended).json as MoveReport;
    expect(logOf(target).slice(targetLog.length)).toContain("starting up");
    expect(logOf(source).slice(sourceLog.length).includes("initiating migration")).toBe(
      portHasVlan || slowly.length > 0,
    );
    if (portHasVlan) [source, target] = [target, source];
    expect({ outcome, runsOn }).toEqual({ outcome: portHasVlan ? "completed" : "refused", runsOn: source });
    expect(checks.find(({ rule }) => rule === "guest-vlan")?.severity).toBe(portHasVlan ? "pass" : "block");
    expect(on(target, "virsh list --all --name").trim()).toBe("");
    expect(lostAt([`192.168.40.${guest}`], 20)).toEqual([]);
  });

  test.for(guestConfigurationsOf(seed).map((given) => [JSON.stringify(given), given] as const))(
    "%s",
    async ([, given]) => {
      configure(given);
      const addresses = addressesOf(given, guest);
      expect(lostAt(addresses, 40)).toEqual([]);

      const state = mkdtempSync(join(folder, "state-"));
      const words = ["migrate", "app1", "--to", target, ...accepted, "--json", "--lab", name, "--state", state];
      const { json, stderr } = await new RunningCommand(words).ended;
      expect(json, `it said:\n${stderr}`).toMatchObject({ outcome: "completed", failure: null });
      [source, target] = [target, source];

      const { checks, evidence, reached, measured } = json as MoveReport;
      const causes = causesOf(given);
      // The copy waits for spanning tree, so that the guest loses nothing.
      const isHarmless = causes.every((rule) => rule === "spanning-tree");
      const lost = lostAt(addresses, isHarmless ? 20 : 4);
      // The verification may wait until spanning tree forwards. The TCP session of the lab's probe then shows the outage.
      const losesTraffic = lost.length > 0 || (measured?.clientGapMs ?? 0) > forwardDelayMs;
      const objections = checks.filter(({ rule, severity }) => severity !== "pass" && !ofLoad.has(rule));
      const details = `lost: ${lost.join(", ")}\n${linesOf([...objections, ...evidence])}\n`;
      const named = [...new Set(objections.map(({ rule, severity }) => `${severity} ${rule}`))];
      expect({ losesTraffic, named }, `details: ${details}`).toEqual({
        losesTraffic: !isHarmless,
        named: causes.map((rule) => `warn ${rule}`),
      });
      expect(losesTraffic || reached, `details: ${details}`).toBe(true);
    },
  );
});
