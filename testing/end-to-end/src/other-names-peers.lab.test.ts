/** libvirt controls these migrations itself, so it gets both changed definitions in one call. The hosts have Open vSwitch. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import { expect, onTestFinished, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `np${process.pid}`;
const topology = fileURLToPath(new URL("testing/local-disk.yaml", import.meta.url));
const fast = "/var/lib/libvirt/images/fast";

test.runIf(process.getuid?.() === 0)(
  "a peer-to-peer migration changes network and folder, and keeps changes for the next start",
  { timeout: labBuildMs },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "other-names-"));
    onTestFinished(async () => {
      await labDown({ name });
      rmSync(folder, { recursive: true });
    });
    const lab = await releaseLab({ name, topology, folder });
    const bridge = /<source bridge='([^']*)/.exec(await virsh(lab, "h1", "dumpxml", "vm1"))?.[1];
    const network = join(folder, "network.xml");
    writeFileSync(
      network,
      `<network><name>lan</name><forward mode='bridge'/><bridge name='${bridge}'/><virtualport type='openvswitch'/></network>`,
    );
    await virsh(lab, "h2", "net-create", network);
    const stored = join(folder, "vm1.xml");
    writeFileSync(stored, await virsh(lab, "h1", "dumpxml", "vm1", "--migratable"));
    await virsh(lab, "h1", "define", stored);
    await virsh(lab, "h1", "desc", "vm1", "--config", "for the next start");

    for (const [host, from, to, source] of [
      ["h2", bridge, "lan", "network"],
      ["h1", "lan", bridge, "bridge"],
    ] as const) {
      await virsh(lab, host, "pool-create-as", "fast", "dir", "--target", `${fast}-${host}`, "--build");
      const words = ["migrate", "vm1", "--to", host, "--p2p", "--network", `${from}=${to}`, "--storage", "fast"];
      const { json } = await new RunningCommand([...words, "--json", "--lab", name, "--state", folder]).ended;
      expect(json).toMatchObject({ outcome: "completed", failure: null, reached: true });
      for (const definition of ["--migratable", "--inactive"]) {
        const xml = await virsh(lab, host, "dumpxml", "vm1", definition);
        expect(xml).toContain(`<source ${source}='${to}'`);
        expect(xml).toContain(`${fast}-${host}/vm1.raw`);
        expect(xml.includes("for the next start")).toBe(definition === "--inactive");
      }
      expect(await lab.guestStatus("vm1", { verify: true })).toMatchObject({ diskVerifyErrors: 0, writeErrors: 0 });
    }
  },
);
