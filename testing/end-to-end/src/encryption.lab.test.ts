import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const name = "encryption";
let lab: Lab;
let folder = "";

beforeAll(async () => {
  await labUp({ name, topology: "two-hosts" });
  lab = openLab(name);
  folder = mkdtempSync(join(tmpdir(), "trunkline-encryption-"));
});
afterAll(async () => {
  await labDown({ name });
  rmSync(folder, { recursive: true, force: true });
});

async function currentHosts(): Promise<{ readonly source: string; readonly target: string }> {
  const { vms, hosts } = await lab.status();
  const source = vms[0]?.host ?? "";
  return { source, target: hosts.find((host) => host.name !== source)?.name ?? "" };
}

async function move(target: string, ...options: string[]): Promise<MoveReport> {
  const place = ["--lab", name, "--state", join(folder, "state"), "--json"];
  const { json, stderr } = await new RunningCommand(["migrate", "vm1", "--to", target, ...place, ...options]).ended;
  if (json === undefined) throw new Error(`the command printed no report: ${stderr}`);
  return json as MoveReport;
}

/** Captures the start of the stream on the source's uplink. */
async function captured(source: string, work: () => Promise<void>): Promise<string> {
  const file = join(folder, "memory.pcap");
  const listen = ["tcpdump", "-i", "up0", "-U", "-c", "300", "-w", file, "vlan 20 and tcp dst portrange 49152-49214"];
  const [program = "", ...words] = [...lab.hostCommand(source), "timeout", "-s", "INT", "60", ...listen];
  const child = spawn(program, words, { stdio: ["ignore", "ignore", "pipe"] });
  const ended = new Promise((resolve) => child.once("close", resolve));
  await new Promise<void>((resolve) => {
    child.stderr.on("data", (text: Buffer) => {
      if (text.toString().includes("listening")) resolve();
    });
  });
  await work();
  child.kill("SIGINT");
  await ended;
  return readFileSync(file, "latin1");
}

const evidenceOf = ({ evidence }: MoveReport): unknown => evidence.find((check) => check.rule === "stream-encrypted");

/** First bytes of an unencrypted migration stream (QEMU_VM_FILE_MAGIC, migration/savevm.h). */
const magic = "QEVM";
/** A record of the handshake that begins with ClientHello (RFC 8446, 5.1 and 4), in hexadecimal digits. */
const clientHello = /16030[1-3].{4}01.{6}0303/;
const hasHandshake = (traffic: string): boolean => clientHello.test(Buffer.from(traffic, "latin1").toString("hex"));

describe("the migration stream", () => {
  it("is not encrypted with --tls off", async () => {
    const { source, target } = await currentHosts();
    let report: MoveReport | undefined;
    const traffic = await captured(source, async () => {
      // Compression would hide the first bytes.
      report = await move(target, "--tls", "off", "--transport", "plain");
    });
    expect([report?.outcome, report === undefined ? undefined : evidenceOf(report)]).toEqual(["completed", undefined]);
    expect([traffic.includes(magic), hasHandshake(traffic)]).toEqual([true, false]);
  });

  it("is encrypted by QEMU on request", async () => {
    const { source, target } = await currentHosts();
    let report: MoveReport | undefined;
    const traffic = await captured(source, async () => {
      report = await move(target, "--tls", "certificates");
    });
    expect([report?.outcome, report?.runsOn, report?.failure]).toEqual(["completed", target, null]);
    expect(report === undefined ? undefined : evidenceOf(report)).toMatchObject({ severity: "pass" });
    expect(traffic.length).toBeGreaterThan(10_000);
    expect([traffic.includes(magic), hasHandshake(traffic)]).toEqual([false, true]);
  });

  it("is not sent to a host whose certificate has another name; the VM stays, and the report contains the reason", async () => {
    const { source, target } = await currentHosts();
    await lab.issueCertificate(target, { name: "stranger", days: 1 });
    const report = await move(target, "--tls", "certificates");
    expect([report.outcome, report.runsOn]).toEqual(["failed", source]);
    expect(report.failure?.message).toMatch(/certificate/i);
    expect(await lab.guestStatus("vm1", { verify: true })).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0 });
  });

  it("is not sent to a host whose certificate has expired", async () => {
    const { source, target } = await currentHosts();
    await lab.issueCertificate(target, { name: target, days: -1 });
    const report = await move(target, "--tls", "certificates");
    expect([report.outcome, report.runsOn]).toEqual(["failed", source]);
    expect(report.failure?.message).toMatch(/certificate|expired/i);
    await lab.issueCertificate(target, { name: target, days: 1 });
  });

  it("needs no certificates on the hosts, unless QEMU must encrypt", async () => {
    const { source, target } = await currentHosts();
    const host = lab.plan.hosts.find(({ node }) => node.name === target);
    const pki = join(host?.node.folder ?? "", "etc/pki");
    renameSync(pki, `${pki}.away`);
    try {
      const refused = await move(target, "--tls", "certificates");
      expect([refused.outcome, refused.runsOn]).toEqual(["failed", source]);
      const report = await move(target, "--tls", "required");
      expect([report.outcome, report.measured?.encryption]).toEqual(["completed", "relay"]);
    } finally {
      renameSync(`${pki}.away`, pki);
    }
  });
});

describe("a deadline", () => {
  it("cancels a copy that takes longer, and the VM stays on the source", async () => {
    const { source, target } = await currentHosts();
    // A requested pre-copy is not refused if it does not converge, so only the deadline can end it.
    const report = await move(target, "--mode", "precopy", "--rate", "10M", "--deadline", "4");
    const blocked = report.checks.filter(({ severity }) => severity === "block").map(({ message }) => message);
    expect([report.outcome, report.runsOn, report.failure?.code, blocked]).toEqual([
      "cancelled",
      source,
      "move.deadline",
      [],
    ]);
    expect(await lab.guestStatus("vm1")).toMatchObject({ memoryErrors: 0 });
  });
});
