import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { NetworkBacking } from "@trunkline/model";
import type { CephAccess, CephImages } from "@trunkline/ports";
import { cephPool } from "../../host/ceph.ts";
import type { Host } from "../../host/host.ts";
import type { DiskImage } from "../../host/storage.ts";
import { removeVolume } from "../disk-operations.ts";
import type { HostLine } from "./host-line.ts";

export function simulatedCephImages(line: HostLine): CephImages {
  const ask = async <Found>(signal: AbortSignal, answer: (host: Host, fsid: string) => Known<Found>) =>
    await line.ask(signal, (host) =>
      host.spec.cephCluster === undefined ? unknown(noCeph) : answer(host, host.spec.cephCluster),
    );
  return {
    openCephImage: async (image, signal) =>
      await line.ask<CephAccess>(signal, (host) => {
        const found = find(host, image);
        return known(found ? { kind: "opens", capacityBytes: found.capacityBytes } : { kind: "refused", why: missing });
      }),
    identifyCephImage: async (image, signal) =>
      await ask(signal, (host, fsid) => {
        const found = find(host, image);
        return known(found ? { fsid, imageId: String(found.inode), modifiedAt: String(found.writtenMs) } : null);
      }),
    cephImageUse: async (image, signal) =>
      await ask(signal, (host) => {
        const found = find(host, image);
        if (found === undefined) return unknown(missing);
        const watchers = host.shared.disks.isOpen(found) ? ["a client"] : [];
        return known({ snapshots: found.snapshots ?? [], watchers, hasStaleLock: false });
      }),
    cephPoolSpaces: async (_cluster, signal) =>
      await ask(signal, ({ shared, spec }, fsid) => {
        const { capacityBytes, availableBytes } = shared.storage.room(spec, cephPool);
        return known(
          new Map([[cephPool, { fsid, usedBytes: capacityBytes - availableBytes, freeBytes: availableBytes }]]),
        );
      }),
    cephImageNames: async (_pool, signal) =>
      await ask(signal, ({ shared, spec }) =>
        known(shared.storage.imagesIn(spec, cephPool).map(([path]) => path.slice(path.indexOf("/") + 1))),
      ),
    createCephImage: async (image, capacityBytes, signal) => {
      const host = await line.reach(signal);
      if (host.spec.cephCluster === undefined) throw new TrunklineError("host.failed", noCeph);
      if (find(host, image) !== undefined) throw new TrunklineError("host.failed", `${image.name} exists`);
      const empty = { format: "raw", capacityBytes, heldBytes: 0, writtenMs: undefined };
      host.shared.storage.write(host.spec, pathOf(image), "", empty);
    },
    removeCephImage: async (image, signal) => {
      const host = await line.reach(signal);
      const found = find(host, image);
      if (found === undefined) throw new TrunklineError("host.failed", missing);
      if (host.shared.disks.isOpen(found)) throw new TrunklineError("host.failed", "the image still has watchers");
      removeVolume(host, pathOf(image));
    },
  };
}

const pathOf = ({ name }: NetworkBacking): string => `rbd:${name}`;
const find = ({ shared, spec }: Host, image: NetworkBacking): DiskImage | undefined =>
  shared.storage.find(spec, pathOf(image));

const noCeph = "the host belongs to no Ceph cluster";
const missing = "the Ceph cluster has no such image";
