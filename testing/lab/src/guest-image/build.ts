/**
 * Builds the guest image from an installed kernel, its virtio modules, a static busybox and the compiled guest/guest.c.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { run } from "../process/run.ts";
import { inNamespace } from "../world/namespaces.ts";
import { writeCpio } from "./cpio.ts";
import type { CpioEntry } from "./cpio.ts";
import { findKernel, unpackerOf } from "./kernel-modules.ts";

const GUEST_FILES = fileURLToPath(new URL("../../guest/", import.meta.url));
const BUSYBOX = "/bin/busybox";

export type GuestImage = { readonly kernel: string; readonly initramfs: string };

export function imageOf(labFolder: string): GuestImage {
  return { kernel: join(labFolder, "image/vmlinuz"), initramfs: join(labFolder, "image/initramfs.cpio") };
}

/** @param namespace of the lab. The compiler runs there, so that `down` can end it. */
export async function buildGuestImage(context: Omit<LabContext, "plan">, namespace: string): Promise<GuestImage> {
  const image = imageOf(context.state.folder);
  if (existsSync(image.kernel) && existsSync(image.initramfs)) return image;
  const folder = join(context.state.folder, "image");
  mkdirSync(folder, { recursive: true });
  const kernel = findKernel();
  context.log(`building the guest's image with kernel ${kernel.version}`);

  const program = join(folder, "guest");
  const compile = ["gcc", "-O2", "-static", "-pthread", "-o", program, join(GUEST_FILES, "guest.c")];
  const options = { signal: context.signal, timeoutMs: BUILD_TIMEOUT_MS };
  await run(inNamespace(namespace, compile), options);

  const modules = await Promise.all(
    [...kernel.modules, ...kernel.vlanModules].map(async (file) => ({
      name: plainName(file),
      content: await plainModule(file, context.signal),
    })),
  );
  const orderOf = (files: readonly string[]): Buffer => Buffer.from(files.map((one) => `${plainName(one)}\n`).join(""));
  const file = (path: string, content: Buffer, isExecutable: boolean): CpioEntry => ({
    kind: "file",
    path,
    content,
    isExecutable,
  });
  const initramfs = writeCpio([
    ...["bin", "dev", "modules"].map((path): CpioEntry => ({ kind: "folder", path })),
    // The kernel opens the console of the first process before /dev is mounted.
    { kind: "character-device", path: "dev/console", major: 5, minor: 1 },
    file("bin/busybox", readFileSync(BUSYBOX), true),
    file("init", readFileSync(join(GUEST_FILES, "init")), true),
    file("guest", readFileSync(program), true),
    file("modules/order", orderOf(kernel.modules), false),
    file("modules/vlan-order", orderOf(kernel.vlanModules), false),
    ...modules.map(({ name, content }) => file(`modules/${name}`, content, false)),
  ]);
  writeWhole(image.kernel, readFileSync(kernel.image));
  writeWhole(image.initramfs, initramfs);
  return image;
}

function plainName(module: string): string {
  return basename(module).replace(/\.(xz|zst|gz)$/, "");
}

async function plainModule(file: string, signal: AbortSignal | undefined): Promise<Buffer> {
  if (file.endsWith(".gz")) return gunzipSync(readFileSync(file));
  const unpacker = unpackerOf(file);
  if (unpacker === undefined) return readFileSync(file);
  // `run` returns text, so binary output needs Base64.
  const encoded = await run(["sh", "-c", `${unpacker} -dc "$1" | base64`, "sh", file], { signal });
  const module = Buffer.from(encoded, "base64");
  // The exit code is that of base64, so check for empty output instead.
  if (module.length > 0) return module;
  throw new LabError("lab.command", `${file} could not be unpacked with ${unpacker}`, {
    hint: `Run \`${unpacker} -t ${file}\`to see the cause.`,
  });
}

function writeWhole(path: string, content: Buffer): void {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}
