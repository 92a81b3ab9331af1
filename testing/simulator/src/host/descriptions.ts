import type { VmCheckpoint, VmSnapshot } from "@trunkline/model";

export interface Descriptions {
  readonly snapshots: readonly VmSnapshot[];
  readonly checkpoints: readonly VmCheckpoint[];
}

export const noDescriptions: Descriptions = { snapshots: [], checkpoints: [] };

export function describedData(snapshots: number, checkpoints: number): Descriptions {
  const names = (count: number, kind: string): readonly string[] =>
    Array.from({ length: count }, (_, at) => `${kind}${at + 1}`);
  return {
    snapshots: names(snapshots, "snapshot").map((name, at, all) => ({
      name,
      parent: all[at - 1],
      isCurrent: at === all.length - 1,
      isExternal: false,
      disks: ["vda"],
      files: [],
      xml: `<domainsnapshot><name>${name}</name></domainsnapshot>`,
    })),
    checkpoints: names(checkpoints, "checkpoint").map((name) => ({
      name,
      xml: `<domaincheckpoint><name>${name}</name></domaincheckpoint>`,
    })),
  };
}
