import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { LabError } from "../lab-error.ts";

export type GuestKernel = {
  readonly version: string;
  readonly image: string;
  /** Module files in load order. Empty if all drivers are built in. */
  readonly modules: readonly string[];
  /** The same for a guest that tags its frames. */
  readonly vlanModules: readonly string[];
};

/** virtio_pci must be loaded first, because it detects the devices. */
const DRIVERS = ["virtio_pci", "virtio_blk", "virtio_net"];
const OPTIONAL_DRIVERS = ["virtio_console", "virtio_balloon"];

/** Prefers kernels for virtual machines, then newer versions. Skips kernels without the virtio drivers. */
export function findKernel(boot = "/boot", library = "/lib/modules"): GuestKernel {
  const versions = readdirSync(boot)
    .filter((file) => file.startsWith("vmlinuz-"))
    .map((file) => file.slice("vmlinuz-".length))
    .sort((a, b) => Number(isCloud(b)) - Number(isCloud(a)) || b.localeCompare(a, "en", { numeric: true }));
  for (const version of versions) {
    const folder = join(library, version);
    const modules = loadOrder(folder, [...DRIVERS, ...OPTIONAL_DRIVERS]) ?? loadOrder(folder, DRIVERS);
    if (modules === undefined) continue;
    const vlanModules = loadOrder(folder, ["8021q"]) ?? [];
    return { version, image: join(boot, `vmlinuz-${version}`), modules, vlanModules };
  }
  const checked = versions.length === 0 ? "no kernel is installed" : `checked: ${versions.join(", ")}`;
  throw new LabError("lab.no-guest-kernel", `No kernel in ${boot} has the virtio drivers a guest needs (${checked})`, {
    hint: "Run: apt-get install --no-install-recommends linux-image-cloud-amd64 (Ubuntu: linux-image-virtual)",
    details: { versions },
  });
}

export function loadOrder(folder: string, drivers: readonly string[]): readonly string[] | undefined {
  const [dependencies, builtin] = [join(folder, "modules.dep"), join(folder, "modules.builtin")];
  if (!existsSync(dependencies) || !existsSync(builtin)) return undefined;
  const builtinNames = new Set(readFileSync(builtin, "utf8").split("\n").map(moduleName));
  const table = new Map(
    readFileSync(dependencies, "utf8")
      .split("\n")
      .map((line) => line.split(":"))
      .map(([file = "", needs = ""]) => [moduleName(file), { file, needs: needs.split(" ").filter(Boolean) }] as const),
  );
  const order: string[] = [];
  for (const driver of drivers) {
    const entry = table.get(driver);
    if (entry === undefined) {
      if (builtinNames.has(driver)) continue;
      return undefined;
    }
    // depmod lists the deepest dependency last, but it must be loaded first.
    for (const file of [entry.file, ...entry.needs].toReversed()) {
      if (!order.includes(join(folder, file))) order.push(join(folder, file));
    }
  }
  return order;
}

/**
 * Debian 13 and Ubuntu compress modules, which the guest's busybox cannot load. Returns undefined if no external tool
 * is needed.
 */
export function unpackerOf(module: string): "xz" | "zstd" | undefined {
  if (module.endsWith(".xz")) return "xz";
  return module.endsWith(".zst") ? "zstd" : undefined;
}

function isCloud(version: string): boolean {
  return version.includes("cloud") || version.includes("virtual");
}

function moduleName(file: string): string {
  const base = file.slice(file.lastIndexOf("/") + 1);
  return base.replace(/\.ko(\.(xz|zst|gz))?$/, "").replaceAll("-", "_");
}
