/**
 * Decides which networks and images of a VM get other names on a target, from the request and from the names that both
 * hosts remember. The usual checks then judge the VM with these names.
 */
import { listText, networkNameOf, replacedStart } from "@trunkline/model";
import type { CheckResult, NicSource, Renames } from "@trunkline/model";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { isWritable, planImages } from "./image-renames.ts";
import type { ImageFacts, PlannedImages } from "./image-renames.ts";
import { whyNotConnectable, whyNotOffered, whyUnlisted, withNamesOf } from "./network-renames.ts";

export interface RenameFacts extends ImageFacts {
  /** The NICs of both definitions and of all snapshots. */
  readonly nics: readonly NicSource[];
  readonly networking: HostNetworking;
}

export interface PlannedRenames extends Partial<Pick<PlannedImages, "places">> {
  /** Undefined: the VM keeps all its names. */
  readonly renames: Renames | undefined;
  readonly checks: readonly CheckResult[];
}

export function planRenames(facts: RenameFacts): PlannedRenames {
  const { nics, sourceNames, targetNames, requested } = facts;
  const networking = withNamesOf(facts.networking, nics, sourceNames, targetNames, requested.networks);
  const networks = networking.renames?.networks ?? [];
  const { images, places, checks } = planImages(facts);
  return {
    renames: networks.length + images.length === 0 ? undefined : { networks, images },
    places,
    checks: [...unusedOptions(facts), ...networkBlocks({ ...facts, networking }), ...checks],
  };
}

function unusedOptions({ vm, nics, requested }: RenameFacts): readonly CheckResult[] {
  const { networks = [], storage = [], isForSeveral } = requested;
  const about = { severity: isForSeveral === true ? "warn" : "block", subject: vm.name } as const;
  const names = [...new Set(nics.flatMap((nic) => networkNameOf(nic) ?? []))];
  const disks = vm.disks.filter(isWritable).map(({ target }) => target);
  const lacks = (what: string, own: readonly string[]): string =>
    `${vm.name} has no ${what}; it has ${listText(own) || "none"}`;
  return [
    ...networks
      .filter(({ from, to }) => names.every((name) => replacedStart(name, [[from, to]]) === undefined))
      .map(({ from }): CheckResult => ({
        ...about,
        rule: "network-name",
        message: lacks(`network ${from}`, names),
        fix: "correct --network",
      })),
    ...storage
      .flatMap(({ disk }) => (disk === undefined || disks.includes(disk) ? [] : [disk]))
      .map((disk): CheckResult => ({
        ...about,
        rule: "disk-place",
        message: lacks(`writable disk ${disk}`, disks),
        fix: "correct --storage",
      })),
  ];
}

function networkBlocks({ vm, target, networking }: RenameFacts): readonly CheckResult[] {
  const missing = (networking.renames?.networks ?? []).flatMap(({ to }) => whyNotOffered(target, to, networking) ?? []);
  const unfit = vm.nics.flatMap((nic) => {
    const why = whyNotConnectable(nic, networking);
    return why === undefined ? [] : [`the NIC ${nic.mac} cannot get its network on ${target}: ${why}`];
  });
  const fix = `choose another network with --network, or correct the names that ${target} remembers`;
  // A person may know the networks of a host that cannot list them.
  const rule = unfit.length === 0 && whyUnlisted(networking) !== undefined ? "network-mapping" : "network-name";
  return [...missing, ...unfit].map((message) => ({
    rule,
    severity: "block",
    subject: vm.name,
    message,
    fix,
  }));
}
