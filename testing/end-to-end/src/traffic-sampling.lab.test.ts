/** Writes known frames to a tap device in a private network namespace, and samples them with the tcpdump of each release. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { cachePath, ensureCompleteRoot, ensureRoot } from "@trunkline/lab";
import { realWorld } from "@trunkline/adapters";
import { hostName } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const run = promisify(execFile);
const space = `tl-sample${process.pid}`;
const inSpace = ["ip", "netns", "exec", space];
const [own, router] = ["52:54:00:12:34:56", "00:00:5e:00:01:07"];
const seconds = 20;

/** Reads lines "DIRECTION COUNT FRAME". `scan` sends each frame to another address. Keeps the device until its input ends. */
const guest = String.raw`open(TAP, "+<", "/dev/net/tun") && ioctl(TAP, 0x400454ca, $request = pack("Z16 s x22", "vnet0", 0x1002)) or die $!;
socket(RAW, 17, 3, 0) && bind(RAW, pack("S n i x12", 17, 0, $ARGV[0])) or die $!; $| = 1; print "ready\n";
while (<STDIN>) { ($how, $count, $hex) = split; $frame = pack("H*", $hex);
  for (1 .. $count) { substr($frame, 30, 4) = pack("N", 0xc6120000 + $_) if $how eq "scan";
    syswrite($how eq "in" ? *RAW : *TAP, $frame); select(undef, undef, undef, 0.002) unless $_ % 500 } }`;

const hex = (value: number | string, digits: number): string => Number(value).toString(16).padStart(digits, "0");
const v4 = (source: string, target: string, bytes: number, ttl = 64): string => {
  const addresses = `${source}.${target}`.split(".").map((byte) => hex(byte, 2));
  return `08004500${hex(bytes - 14, 4)}00000000${hex(ttl, 2)}fd0000${addresses.join("")}${"00".repeat(bytes - 34)}`;
};
const v6 = (source: string, target: string, bytes: number): string =>
  `86dd60000000${hex(bytes - 54, 4)}fd40${(source + target).replaceAll("::", "0".repeat(27))}${"00".repeat(bytes - 54)}`;

const flows = [
  { how: "out", peer: "10.0.2.2", count: 10_000, packet: v4("10.0.1.1", "10.0.2.2", 1_500) },
  { how: "in", peer: "10.0.2.3", count: 10_000, packet: v4("10.0.2.3", "10.0.1.1", 1_500, 63) },
  { how: "out", peer: "10.0.2.4", count: 300, packet: v4("10.0.1.1", "10.0.2.4", 60_000) },
  { how: "out", peer: "10.0.2.5", count: 10_000, packet: `81000028${v4("10.0.1.1", "10.0.2.5", 1_500)}` },
  { how: "out", peer: "fd00::2", count: 10_000, packet: v6("fd00::1", "fd00::2", 1_500) },
  { how: "out", peer: "fd00::3", count: 10_000, packet: `81000028${v6("fd00::1", "fd00::3", 1_500)}` },
  { how: "scan", peer: "", count: 100_000, packet: v4("10.0.1.1", "198.18.0.0", 200) },
].map((flow) => ({
  ...flow,
  frame: `${flow.how === "in" ? own + router : router + own}${flow.packet}`.replaceAll(":", ""),
}));

/** VRRP for IPv4 and IPv6, HSRP and GLBP: sample frames of the package `packets`, without their destination. */
const hellos = [
  "001c7300000108004500002000000000ff70d1580a000003e0000012312c6401006475db0a0000010000000000000000000000000000",
  "001c7300000186dd60000000002870fffe80000000000000021c73fffe000007ff020000000000000000000000000012312d640200646ab2fe8000000000000002005efffe00022d20010db8000000000000000000000001",
  "001c7300000108004500003000000000ff11d1b70a000003e000000207c107c1001c91ef000010030a6e0a00636973636f0000000a000001",
  "001c7300000108004500006000000000ff11d1230a000003e00000660c960c96004c27e6010003fd0000001c73000001011c00200064000000000bb80000271002583840000001040a0000010214012000a764000000000000000007b403fd010308010461626364",
].map((frame) => `in 1 01005e000012${frame}\n`);

async function sample(prefix: readonly string[]) {
  const name = hostName("h1");
  const hosts = [{ name, uri: "qemu+unix:///system?socket=/nonexistent", shell: [...inSpace, ...prefix] }];
  const world = realWorld({ hosts, switches: [], links: [], probes: [], services: [] });
  const nics = [own, "52:54:00:00:00:99"].map((mac) => ({ mac, bytesPerSample: 2 ** 14, hearsHellos: true }));
  const answer = await world.packets(name)?.sampleTraffic(nics, seconds, new AbortController().signal);
  await world.close();
  if (answer?.known !== true) throw new Error(answer?.why);
  return answer.value;
}

const shell = async (script: string): Promise<string> =>
  (await run("ip", [...inSpace.slice(1), "sh", "-ec", script])).stdout.trim();

describe.skipIf(process.getuid?.() !== 0)("sampling at a tap device", { timeout: 1_500_000 }, () => {
  beforeAll(async () => {
    await run("ip", ["netns", "add", space]);
    await shell(`ip tuntap add vnet0 mode tap; ip link set vnet0 address fe${own.slice(2)} up`);
  });

  afterAll(async () => void (await run("ip", ["netns", "delete", space])));

  test("a user who may not capture gets a reason, not an empty sample", async () => {
    const [first] = await sample(["setpriv", "--reuid", "65534", "--no-new-privs"]);
    expect(first).toMatchObject({ known: false, why: expect.stringContaining("permission") });
  });

  test.each(["bookworm", "trixie", "testing"])(
    "finds IPv4, IPv6, tagged flows and hellos beside 100,000 addresses on %s",
    async (release) => {
      const root = await (release === "trixie"
        ? ensureCompleteRoot()
        : ensureRoot(release, cachePath(`capture-${release}`), ["tcpdump", "iproute2"], {}));
      const index = await shell("cat /sys/class/net/vnet0/ifindex");
      const sender = spawn("ip", [...inSpace.slice(1), "perl", "-e", guest, index], {
        stdio: ["pipe", "pipe", "inherit"],
      });
      await once(sender.stdout, "data");
      const sampled = sample(["chroot", root]).finally(() => sender.stdin.end());
      // A capture that is still starting has a filter of one instruction.
      const ready = async () => (await shell("ss --packet --bpf")).match(/bpf filter \((?!1\))/g)?.length;
      await expect.poll(ready, { timeout: 30_000, interval: 200 }).toBe(2);
      sender.stdin.write([...hellos, ...flows.map(({ how, count, frame }) => `${how} ${count} ${frame}\n`)].join(""));
      const [[first, missing]] = await Promise.all([sampled, once(sender, "close")]);
      if (first?.known !== true) throw new Error(first?.why);

      const ratios = flows.map(({ how, peer, count, frame }) => {
        const found = first.value.flows.find(({ peerAddress }) => peerAddress === peer);
        expect(found).toMatchObject({ isSent: how !== "in", wasRouted: how === "in", peerMac: router });
        return ((found?.bps ?? 0) * seconds) / (count * frame.length * 4);
      });
      console.info(await shell(`chroot ${root} tcpdump --version`), ratios);
      for (const ratio of ratios) expect(Math.abs(ratio - 1)).toBeLessThan(0.15);
      expect(first.value.flows).toHaveLength(flows.length);
      expect(first.value.hellos.map(({ protocol }) => protocol)).toEqual(["vrrp", "vrrp", "hsrp", "glbp"]);
      expect(missing).toMatchObject({ known: false });
      expect((await run("ip", ["netns", "pids", space])).stdout).toBe("");
    },
  );
});
