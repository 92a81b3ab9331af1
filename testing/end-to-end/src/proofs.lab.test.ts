/** A login without sudo proves through libvirt's pools that two hosts see one image. A dry run opens the peer URI. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";

const name = `pr${process.pid}`;
const topology = fileURLToPath(new URL("testing/two-ordinary-hosts.yaml", import.meta.url));
const closed = "/srv/vms/closed";
const definition = `<domain type="qemu"><name>web</name><memory unit="MiB">32</memory><os><type>hvm</type></os><devices>
  <disk type="file"><driver type="qcow2"/><source file="${closed}/web.qcow2"/><target dev="vda"/></disk></devices></domain>`;

describe.runIf(process.getuid?.() === 0)("proofs before a migration", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-proofs-"));
  let lab: Lab;
  const { on, tryOn, trunkline, blocksOf } = labCommands(() => lab, []);
  const sh = async (machine: string, script: string): Promise<string> => await on(machine, "sh", "-ec", script);
  const traces = async (): Promise<readonly string[]> =>
    await Promise.all(["kvm1", "kvm2"].map(async (host) => await sh(host, `virsh pool-list --all; ls -A ${closed}`)));

  beforeAll(async () => {
    lab = await releaseLab({ name, topology, folder });
    await sh(
      "kvm1",
      `install -d -m 700 -o libvirt-qemu ${closed}; qemu-img create -f qcow2 ${closed}/web.qcow2 16M
      cp ${closed}/web.qcow2 /srv/vms/old.qcow2; echo '${definition}' | virsh define /dev/stdin; virsh start web`,
    );
    await trunkline("host", "add", "admin@kvm1", "admin@kvm2");
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true });
  });

  test("an old copy under the same path is refused, although the login cannot read the folder", async () => {
    expect((await tryOn("adm", "ssh", "admin@kvm2", `ls ${closed} || sudo -n true`)).code).not.toBe(0);
    await sh(
      "kvm2",
      `mount -t tmpfs -o mode=700,uid=$(id -u libvirt-qemu) local ${closed}; cp /srv/vms/old.qcow2 ${closed}/web.qcow2`,
    );
    const before = await traces();
    expect(await blocksOf("migrate", "web", "--to", "kvm2")).toEqual([
      expect.stringMatching(/^other-disk: .*a test volume of one host was not visible on the other/),
    ]);
    expect(await traces()).toEqual(before);
    await sh("kvm2", `umount ${closed}`);
  });

  test("the shared image is proven, and nothing stays behind", async () => {
    const before = await traces();
    expect(await trunkline("migrate", "web", "--to", "kvm2")).toMatchObject({ outcome: "completed" });
    expect(await traces()).toEqual(before);
  });

  test("a peer URI blocks while the source cannot open it, or while it leads to another host", async () => {
    for (const host of ["kvm1", "kvm2"]) await trunkline("host", "remove", host);
    await trunkline("host", "add", "root@kvm1", "root@kvm2");
    const blocksWith = async (uri: string): Promise<readonly string[]> => {
      await trunkline("host", "set", "kvm2", "--peer-uri", uri);
      return await blocksOf("migrate", "db", "--to", "kvm2", "--p2p");
    };
    const uri = "qemu+ssh://root@192.168.10.12/system";
    expect(await blocksWith("qemu:///system")).toEqual([expect.stringMatching(/^peer-uri: .* another host than kvm2/)]);
    expect(await blocksWith(uri)).toEqual([expect.stringMatching(/^peer-uri: kvm1 cannot open/)]);

    const key = await sh("kvm1", "ssh-keygen -q -t ed25519 -N '' -f /root/peer; cat /root/peer.pub");
    await sh("kvm2", `echo '${key}' >>/root/.ssh/authorized_keys`);
    expect(await blocksWith(`${uri}?keyfile=/root/peer&no_verify=1`)).toEqual([]);
    expect(await trunkline("migrate", "db", "--to", "kvm2", "--p2p")).toMatchObject({ outcome: "completed" });
  });
});
