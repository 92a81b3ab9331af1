/** Runs the real script with stand-ins for virsh, qemu-img, ceph and rbd. ceph.lab.test.ts uses the real ones. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseDomain } from "@trunkline/libvirt";
import { expect, it, onTestFinished } from "vitest";
import { diskOf } from "../../libvirt/storage/describe-disks.ts";
import { cephImages } from "./ceph-images.ts";

const fsid = "0b7e4c52-1d3a-4f60-9a21-5c8d7e6f4a30";
const uuid = "5f1c2d3e-0000-4000-8000-000000000001";
const tools = {
  virsh: `case $4 in secret-list) echo " other   ceph client.a"; echo " ${uuid}   ceph client.libvirt secret";; *) [ "$5" = ${uuid} ] && echo S2V5;; esac`,
  ceph: `echo "$CEPH_CONF|$CEPH_ARGS" > "$PATH/settings"; echo ${fsid}`,
  rbd: `[ "$5" = "vms/web 1" ] && echo '{"name":"web 1","id":"10ab","parent":{"id":"20cd"}}'`,
};

function hostWith(inSource: string, programs: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "ceph-image-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of ["/bin/sh", "/usr/bin/env", "/usr/bin/timeout"])
    symlinkSync(path, join(folder, path.split("/").at(-1) ?? ""));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const [disk] = parseDomain(`<domain type='kvm'><name>a</name><uuid>${uuid}</uuid><memory>1</memory><vcpu>1</vcpu>
    <os><type arch='x86_64'>hvm</type></os><devices><disk type='network'><target dev='vda'/>
    <source protocol='rbd' name='vms/web 1'>${inSource}</source></disk></devices></domain>`).disks.map(diskOf);
  if (disk?.backing.kind !== "network") throw new TypeError("the disk is not a network disk");
  const images = cephImages({
    run: async (command) => {
      const env = { PATH: folder, CEPH_CONF: "/login/ceph.conf" };
      const { status, stdout, stderr } = spawnSync("/usr/bin/env", command, { env, encoding: "utf8" });
      return { status: status ?? 255, stdout, stderr };
    },
  });
  return { images, image: disk.backing, settings: () => readFileSync(join(folder, "settings"), "utf8").trim() };
}

const never = new AbortController().signal;

async function identify(inSource: string, programs: Readonly<Record<string, string>> = tools) {
  const { images, image, settings } = hostWith(inSource, programs);
  return { found: await images.identifyCephImage(image, never), settings };
}

const auth = (secret: string): string => `<auth username='libvirt'><secret type='ceph' ${secret}/></auth>`;
const withKey = "--id libvirt --key=S2V5 --keyring=/dev/null";

it.each([
  ["a secret's UUID", auth(`uuid='${uuid}'`), `|${withKey}`],
  ["a secret's usage", auth("usage='client.libvirt secret'"), `|${withKey}`],
  ["a private secret", auth("uuid='private'"), "|--id libvirt"],
  ["its own configuration file", "<config file='/etc/ceph/b.conf'/>", "/etc/ceph/b.conf|"],
])("identifies a disk with %s", async (_, inSource, expected) => {
  const { found, settings } = await identify(inSource);
  expect(found).toEqual({ known: true, value: { fsid, imageId: "10ab" } });
  expect(settings()).toBe(expected);
});

it("reports an image as missing only if the cluster has answered", async () => {
  const missing = "echo 'rbd: error opening image web 1: (2) No such file or directory' >&2; exit 2";
  expect((await identify("", { ...tools, rbd: missing })).found).toEqual({ known: true, value: null });
  expect((await identify("", { ...tools, ceph: missing })).found.known).toBe(false);
});

it.each([
  ["ceph-common", { virsh: tools.virsh }],
  ["did not answer", { ...tools, ceph: "exit 124" }],
  ["did not report", { ...tools, rbd: "echo {}" }],
])("names the reason why the identity is unknown: %s", async (why, programs) => {
  expect((await identify("", programs)).found).toMatchObject({ known: false, why: expect.stringContaining(why) });
});

const failsWith = (text: string): string => `echo "qemu-img: Could not open '$5': ${text}" >&2; exit 1`;

it.each([
  ["the key arrives on standard input", { "qemu-img": 'read -r key; [ "$key" = S2V5 ]' }, { value: { kind: "opens" } }],
  ["Ceph is silent", { "qemu-img": "exit 124" }, { value: { kind: "silent" } }],
  [
    "the key is wrong",
    { "qemu-img": failsWith("error connecting: Permission denied") },
    { value: { kind: "refused", why: expect.stringContaining("rejects the key") } },
  ],
  [
    "the secret is empty",
    { virsh: "echo 'error: secret does not have a value' >&2; exit 1" },
    { value: { kind: "refused" } },
  ],
  ["the secret is private", { virsh: "echo 'error: secret is private' >&2; exit 1" }, { known: false }],
  ["qemu-img is missing", {}, { known: false }],
])("tests the access to an image: %s", async (_, programs, expected) => {
  const { images, image } = hostWith(auth(`uuid='${uuid}'`), { virsh: tools.virsh, ...programs });
  expect(await images.openCephImage(image, never)).toMatchObject(expected);
});

it("only a refusal proves that no image was created", async () => {
  const create = async (rbd: string): Promise<void> => {
    const { images, image } = hostWith("", { ...tools, rbd });
    await images.createCephImage(image, 512, never);
  };
  await expect(create("echo 'rbd: create error: (17) File exists' >&2; exit 17")).rejects.toMatchObject({
    code: "host.failed",
  });
  await expect(create("exit 124")).rejects.toMatchObject({ code: "host.unreachable" });
});
