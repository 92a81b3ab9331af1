/** Reads images and NBD servers that the tools of QEMU create on this machine. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { linkSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import { afterAll, beforeEach, expect, it } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { shellFiles } from "./shell-files.ts";

const never = new AbortController().signal;
const files = shellFiles(commandShell(hostName("h1"), []));
const folder = mkdtempSync(join(tmpdir(), "trunkline-images-"));
const tools = ["qemu-img", "qemu-io", "qemu-nbd", "ss"];
const hasTools = tools.every((program) => spawnSync(program, ["--version"]).status === 0);

beforeEach(({ skip }) => skip(!hasTools, `needs ${tools.join(", ")}`));
afterAll(() => rmSync(folder, { recursive: true }));

it("symbolic and hard links have the inode of their file", async () => {
  const paths = [join(folder, "a file"), join(folder, "symbolic"), join(folder, "hard")] as const;
  writeFileSync(paths[0], "");
  symlinkSync(paths[0], paths[1]);
  linkSync(paths[0], paths[2]);
  const inodes = await files.inodes(paths, never);
  const ids = inodes.known ? [...inodes.value.values()].map(({ id }) => id) : [];
  expect([ids.length, new Set(ids).size]).toEqual([3, 1]);
  expect(await files.storageAnswers(paths[0], never, "without error")).toEqual(known(true));
});

it.each([
  ["raw", [], 0, 1_048_576],
  ["qcow2", ["-o", "preallocation=metadata"], 0, expect.any(Number) as number],
  ["qcow2", ["-F", "raw", "-b", "base"], 65_536, 131_072],
])("a new %s image with the options %j is empty until it is written", async (format, options, start, end) => {
  const path = join(folder, "image");
  writeFileSync(join(folder, "base"), "data");
  execFileSync("qemu-img", ["create", "-f", format, ...options, path, "1M"]);
  expect(await files.imageLayout(path, undefined, never)).toMatchObject({ value: { format, extents: known([]) } });
  execFileSync("qemu-io", ["-f", format, "-c", "write 64k 512", path]);
  const extents = known(expect.arrayContaining([{ start, end }]));
  expect(await files.imageLayout(path, format, never)).toMatchObject({ value: { extents } });
});

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

it.concurrent.for(["tcp", "unix"])(
  "an NBD server for one client on %s is silent only while a request waits",
  async (kind, { expect, onTestFinished }) => {
    const serve = async (name: string) => {
      const [port, socket] = [await freePort(), join(folder, `${name}.sock`)];
      const address = kind === "tcp" ? ["-b", "127.0.0.1", "-p", String(port)] : ["-k", socket];
      const server = spawn("qemu-nbd", ["-t", "-f", "raw", ...address, "null-co://"]);
      onTestFinished(() => void server.kill("SIGKILL"));
      const uri = kind === "tcp" ? `nbd://127.0.0.1:${port}` : `nbd+unix://?socket=${socket}`;
      await expect.poll(() => spawnSync("qemu-img", ["info", "-f", "raw", uri]).status).toBe(0);
      const client = spawn("qemu-io", ["-f", "raw", uri]);
      onTestFinished(() => void client.kill("SIGKILL"));
      await once(client.stdout, "data");
      const answers = async () => await files.storageAnswers(kind === "tcp" ? uri : `nbd+unix:${socket}`, never);
      return { server, client, answers };
    };
    const [idle, stalled] = [await serve("idle"), await serve("stalled")];
    expect(await stalled.answers()).toEqual(known(true));
    stalled.server.kill("SIGSTOP");
    stalled.client.stdin.write("read 0 512\n");
    await expect.poll(stalled.answers, { interval: 1_000 }).toEqual(known(false));
    expect(await idle.answers()).toEqual(known(true));
    stalled.server.kill("SIGCONT");
    await expect.poll(stalled.answers).toEqual(known(true));
  },
);

it("the mapped data includes compressed backing files and preallocated clusters, and a damaged chain is unknown", async () => {
  const mib = 2 ** 20;
  const script = `qemu-img create -q -f qcow2 cloud 64M; qemu-io -c "write -q -c -P 1 0 8M" cloud
    qemu-img create -q -f qcow2 -F qcow2 -b cloud clone; qemu-io -c "write -q 7M 2M" clone
    qemu-img create -q -f qcow2 -o preallocation=metadata,cluster_size=2M large 8G`;
  execFileSync("sh", ["-ec", script], { cwd: folder });
  const mapped = async (name: string) =>
    await files.mappedData(
      { from: { kind: "file", path: join(folder, name), format: "qcow2" }, method: "convert" },
      never,
    );
  expect(await mapped("clone")).toEqual(known({ bytes: 9 * mib, ownBytes: 2 * mib, holeBytes: 0 }));
  expect(await mapped("large")).toMatchObject(known({ bytes: 8_192 * mib }));
  rmSync(join(folder, "cloud"));
  expect(await mapped("clone")).toMatchObject({ known: false, why: expect.stringContaining("cloud") as string });
});

it.each([
  ["vmdk", "subformat=monolithicSparse", {}],
  ["vmdk", "subformat=monolithicFlat", { dataFiles: [join(folder, "parts-flat")] }],
  ["vmdk", "subformat=twoGbMaxExtentSparse", { dataFiles: [join(folder, "parts-s001")] }],
  ["qcow2", "compat=0.10", {}],
  ["qcow2", `data_file=${folder}/data`, { dataFiles: [join(folder, "data")] }],
  ["qcow2", "cluster_size=2M,lazy_refcounts=on", { options: ["cluster_size=2097152", "lazy_refcounts=on"] }],
])("a %s image with %s names its size, its further files and its options", async (format, options, expected) => {
  const path = join(folder, "parts");
  execFileSync("qemu-img", ["create", "-f", format, "-o", options, path, "4M"]);
  const plain = { capacityBytes: 4 * 2 ** 20, backingChain: [], snapshots: [] };
  expect(await files.readImage(path, format, never)).toEqual(known({ ...plain, ...expected }));
});

it("a new image gets options and room, and keeps its mode and its data", async ({ skip }) => {
  const trial = await files.tryFolder(folder, "qcow2", never);
  skip(trial.known && !trial.value.canPreallocate, "the temporary folder reserves no room");
  const image = { path: join(folder, "new"), format: "qcow2", capacityBytes: 8 * 2 ** 20 };
  writeFileSync(image.path, "", { mode: 0o640 });
  await files.formatImage(image, "refcount_bits=8", never);
  execFileSync("qemu-io", ["-c", "write -P 7 0 4k", image.path]);
  expect(await files.preallocate(image.path, image.capacityBytes, never)).toEqual(known(true));
  execFileSync("qemu-io", ["-c", "read -P 7 0 4k", image.path]);
  expect(await files.readImage(image.path, "qcow2", never)).toMatchObject(known({ options: ["refcount_bits=8"] }));
  const described = await files.describeFiles([image.path], never);
  expect(described).toMatchObject(known([{ mode: 0o640, userId: process.getuid?.() }]));
  expect(described.known && described.value[0]?.allocatedBytes).toBeGreaterThanOrEqual(image.capacityBytes);
  expect((await files.preallocate(join(folder, "missing"), 512, never)).known).toBe(false);
});

it("an account is found by its ID or by the first name that exists", async () => {
  const root = known({ name: "root", id: 0 });
  expect(await files.findAccount("user", ["0"], never)).toEqual(root);
  expect(await files.findAccount("group", ["no-such-group", "root"], never)).toEqual(root);
  expect(await files.findAccount("user", ["no-such-user"], never)).toEqual(known(null));
});
