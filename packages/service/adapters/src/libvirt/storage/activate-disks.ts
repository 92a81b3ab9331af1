import type { Dom } from "@trunkline/libvirt";
import { askMonitor } from "../monitor.ts";
import type { Ask } from "../monitor.ts";

interface BlockDevice {
  readonly inserted?: { readonly "node-name"?: string };
}

const exportName = "trunkline-activation";

/**
 * Activates the disks of a paused guest. QEMU leaves them inactive when the guest arrives by migration, and QEMU 7.2
 * crashes if it then migrates the guest again. A block export activates its disk before it fails for lack of a server.
 * @throws if a disk may be inactive.
 */
export async function activateDisks(ask: Ask, dom: Dom): Promise<void> {
  const devices = (await askMonitor<readonly BlockDevice[]>(ask, dom, "query-block")).return;
  if (devices === undefined) throw new Error("QEMU did not list the disks of the paused guest");
  for (const { inserted } of devices) {
    const node = inserted?.["node-name"];
    if (node === undefined) continue;
    const wanted = { type: "nbd", id: exportName, "node-name": node };
    const { error } = await askMonitor(ask, dom, "block-export-add", wanted);
    if (error === undefined) await askMonitor(ask, dom, "block-export-del", { id: exportName });
    else if (error.desc !== "NBD server not running")
      throw new Error(`QEMU could not activate a disk of the paused guest: ${error.desc ?? "no reason given"}`);
  }
}
