/**
 * Identifies the machine that runs this process, because it must not be powered off if it is a host or a VM of the
 * cluster.
 */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import type { World } from "@trunkline/ports";

export function ownMachine(): Pick<World, "ownMachine"> {
  const bootId = readText("/proc/sys/kernel/random/boot_id");
  if (bootId === undefined) return {};
  const productUuid = readText("/sys/class/dmi/id/product_uuid");
  return {
    ownMachine: {
      bootId,
      namespace: readlinkSync("/proc/self/ns/net"),
      macs: ownMacs(),
      productUuid: productUuid?.toLowerCase(),
    },
  };
}

function ownMacs(): readonly string[] {
  const folder = "/sys/class/net";
  try {
    const macs = readdirSync(folder).flatMap((device) => readText(`${folder}/${device}/address`) ?? []);
    return macs.filter((mac) => mac !== "" && mac !== "00:00:00:00:00:00");
  } catch {
    return [];
  }
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return undefined;
  }
}
