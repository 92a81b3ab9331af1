/**
 * `stopped-move [--rounds N] [--data MIB]`
 *
 * Copies a half-full raw disk between two hosts at 1 Gbit/s, in turn with `qemu-img convert` into `qemu-nbd` and with
 * `trunkline migrate`. The command runs without a controller, once beside the hosts and once 30 ms away.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { withTopology } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { spreadOf } from "../paired.ts";
import type { Spread } from "../paired.ts";
import { tableOf } from "../table.ts";

export const description = "duration of the move of a stopped VM, compared with qemu-img convert between the hosts";

const folder = "/var/lib/libvirt/images/own";
const targetAddress = "10.0.20.12";
const administrators = ["near", "far"] as const;
type Administrator = (typeof administrators)[number];

type Round = Readonly<Record<"convert" | Administrator, number>>;
type Shell = (machine: string, script: string) => Promise<{ readonly stdout: string; readonly wallMs: number }>;

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args, log, signal } = options;
  const rounds = numberOf(args, "rounds") ?? (quick ? 1 : 5);
  const dataMiB = numberOf(args, "data") ?? (quick ? 128 : 4_096);
  return await withTopology(options, topology, async (lab: Lab) => {
    const sh: Shell = async (machine, script) =>
      await runCommand([...lab.machineCommand(machine), "sh", "-ec", script], signal, 1_800_000);
    for (const host of ["kvm1", "kvm2"])
      await sh(host, `mkdir -p ${folder}; virsh pool-create-as own dir --target ${folder}`);
    await sh(
      "kvm1",
      `cd ${folder}; head -c ${dataMiB}M /dev/urandom >disk; truncate -s ${2 * dataMiB}M disk; sync disk`,
    );
    for (const machine of administrators) await sh(machine, "trunkline --state /root/state host add kvm1 kvm2");
    const checksum = (await sh("kvm1", `cksum <${folder}/disk`)).stdout;
    const all: Round[] = [];
    let damaged = 0;
    for (let number = 1; number <= rounds; number += 1) {
      const round = { convert: await convert(sh, 2 * dataMiB, signal), near: 0, far: 0 };
      for (const machine of administrators) {
        const moved = await move(sh, machine, `${machine}${number}`);
        round[machine] = moved.wallMs;
        if (moved.checksum !== checksum) damaged += 1;
      }
      log(
        `round ${number} of ${rounds}: ${Object.entries(round)
          .map(([name, ms]) => `${name} ${Math.round(ms)} ms`)
          .join(", ")}`,
      );
      all.push(round);
    }
    return resultOf(all, damaged);
  });
}

/** The time includes the flush on the target, but not the start of its server. */
async function convert(sh: Shell, diskMiB: number, signal: AbortSignal): Promise<number> {
  const served = sh(
    "kvm2",
    `cd ${folder}; truncate -s ${diskMiB}M copy; qemu-nbd -f raw -b ${targetAddress} copy; sync copy`,
  );
  await pause(1_000, undefined, { signal });
  const beganMs = performance.now();
  const target = `-n -W --target-is-zero -O raw ${folder}/disk nbd://${targetAddress}`;
  await Promise.all([served, sh("kvm1", `qemu-img convert -f raw ${target}`)]);
  const wallMs = performance.now() - beganMs;
  await sh("kvm2", `rm ${folder}/copy`);
  return wallMs;
}

async function move(sh: Shell, machine: Administrator, vm: string): Promise<{ wallMs: number; checksum: string }> {
  const path = `${folder}/${vm}.raw`;
  const disk = `<disk type="file"><driver type="raw"/><source file="${path}"/><target dev="vda"/></disk>`;
  const xml = `<domain type="qemu"><name>${vm}</name><memory unit="MiB">32</memory><os><type>hvm</type></os><devices>${disk}</devices></domain>`;
  await sh("kvm1", `mv ${folder}/disk ${path}; echo '${xml}' | virsh define /dev/stdin`);
  const command = `trunkline --state /root/state migrate ${vm} --to kvm2 --copy-storage full --allow-offline`;
  const { wallMs } = await sh(machine, command);
  const { stdout } = await sh("kvm2", `cksum <${path}; virsh -q undefine ${vm} >/dev/null; rm ${path}`);
  await sh("kvm1", `mv ${path} ${folder}/disk`);
  return { wallMs, checksum: stdout };
}

function resultOf(all: readonly Round[], damaged: number): BenchResult {
  const spread = (value: (round: Round) => number): Spread => spreadOf(all.map(value));
  const figures = {
    convertS: spread((round) => round.convert / 1_000),
    nearS: spread((round) => round.near / 1_000),
    farS: spread((round) => round.far / 1_000),
    nearRatio: spread((round) => round.near / round.convert),
    farRatio: spread((round) => round.far / round.convert),
  };
  const row = (title: string, { min, median, max }: Spread): readonly string[] => [
    title,
    ...[min, median, max].map((value) => value.toFixed(2)),
  ];
  return {
    figures,
    bars: [
      atMost("ratio to qemu-img convert beside the hosts, median", figures.nearRatio.median, "", 1.3),
      atMost("ratio to qemu-img convert from 30 ms away, median", figures.farRatio.median, "", 1.3),
      atMost("damaged copies", damaged, "", 0),
    ],
    table: tableOf([
      ["", "min", "median", "max"],
      row("qemu-img convert and sync, s", figures.convertS),
      row("trunkline migrate beside the hosts, s", figures.nearS),
      row("trunkline migrate from 30 ms away, s", figures.farS),
      row("ratio beside the hosts", figures.nearRatio),
      row("ratio from 30 ms away", figures.farRatio),
    ]),
  };
}

const cable = (device: string, port: string, access: string, more: object = {}): object => ({
  a: { device, port, access },
  b: { device: "sw", port: `${device}-${port}`, access },
  ...more,
});

const topology = {
  vlans: { management: { id: 10, subnet: "192.168.10.0/24" }, migration: { id: 20, subnet: "10.0.20.0/24" } },
  switches: [{ name: "sw", network: "linux-bridges" }],
  hosts: [1, 2].map((number) => ({
    name: `kvm${number}`,
    network: "linux-bridges",
    bridges: { br0: "management" },
    ssh: true,
    memoryMiB: 1_024,
    addresses: { management: `192.168.10.1${number}`, migration: `10.0.20.1${number}` },
  })),
  clients: administrators.map((name, at) => ({
    name,
    ssh: true,
    segment: "management",
    address: `192.168.10.${8 + at}`,
  })),
  vms: [],
  links: [
    ...["kvm1", "kvm2"].flatMap((host) => [
      cable(host, "eno1", "management"),
      cable(host, "eno2", "migration", { capacityBps: 1e9 }),
    ]),
    ...administrators.map((device) => ({
      a: { device, port: "eno1" },
      b: { device: "sw", port: device, access: "management" },
      ...(device === "far" && { latencyMs: 15 }),
    })),
  ],
};
