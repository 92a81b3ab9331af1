/** Uses earlier observations where the checks of a VM prove nothing, for example because the VM cannot send. */
import { indexFabric, judgeNic } from "@trunkline/fabric";
import { hostName, calendar, isBefore } from "@trunkline/model";
import type { CheckResult, HostName, VmNic, Timeline } from "@trunkline/model";
import type { Observation, ReachQuestion } from "../../matrix/observations.ts";
import { migrationNetworkId, networksOnTarget, usedMtu } from "../../matrix/used-networks.ts";
import type { MoveFacts } from "../facts.ts";
import { heldText, isConclusive } from "../held-blocks.ts";
import { endsAtHost } from "./nic-facts.ts";
import { vlansOfNic } from "./vlan-uplinks.ts";
import { isRouted } from "./vlan-verdict.ts";

export interface HostChecks {
  readonly testedAt: string;
  readonly checks: readonly CheckResult[];
}

export interface ObservedNetworks {
  /** Absent in plans without a controller. */
  readonly timeline?: Timeline;
  reach(network: string, host: HostName, question?: ReachQuestion): Observation | undefined;
}

export interface RegularTests {
  readonly hostChecks: ReadonlyMap<string, HostChecks>;
  readonly networks: ObservedNetworks;
}

export interface NetworkGap extends Observation {
  readonly label: string;
}

/** Returns the networks of a NIC that are known not to reach the target. Checks, restarts and running copies ask here. */
export function gapsOfNic(
  facts: MoveFacts,
  nic: VmNic,
  networks: ObservedNetworks,
  question: Pick<ReachQuestion, "counts" | "tag"> = {},
): readonly NetworkGap[] {
  const { vm, source, target, fabric, sourceNetworking } = facts;
  if (endsAtHost(nic, sourceNetworking) === true) return [];
  const asked = { ...question, from: hostName(source), vm: vm.id, bytes: usedMtu(nic, sourceNetworking) };
  return networksOnTarget(facts, nic).flatMap(({ id, label }) => {
    if (
      question.tag === undefined &&
      hasTestedSilence(facts, nic, networks.reach(id, hostName(source)), networks.timeline)
    )
      return [];
    const found = networks.reach(id, hostName(target), asked);
    if (found?.state !== "missing") return [];
    // LISP forwards no broadcasts between sites.
    return found.peers.length > 0 && isRouted(indexFabric(fabric), nic.vlans, source, target)
      ? []
      : { ...found, label };
  });
}

/** `vlan-heard` has judged the loss of the VM's own packets, which is harmless until the source has the network again. */
function hasTestedSilence(
  { vlanProofs }: MoveFacts,
  { mac }: VmNic,
  ofSource: Observation | undefined,
  timeline = calendar,
): boolean {
  const proof = vlanProofs.find((one) => one.mac === mac);
  if (proof === undefined || !isConclusive(proof) || !proof.isHeard.known || proof.isHeard.value) return false;
  return ofSource?.state !== "ok" || !isBefore(timeline, proof.testedAt ?? ofSource.testedAt, ofSource.testedAt);
}

/** Returns the problems of the target that `current` neither reports nor disproves. */
export function knownProblemsOfTarget(
  facts: MoveFacts,
  current: readonly CheckResult[],
  { hostChecks, networks }: RegularTests,
): readonly CheckResult[] {
  const { vm, source, target } = facts;
  if (source === target) return [];
  const gaps = vm.nics.flatMap((nic) =>
    gapsOfNic(facts, nic, networks, { counts: (loss) => !isReadAgain(facts, nic, loss) }).map((gap) =>
      gapCheck(facts, nic, gap),
    ),
  );
  const isReported = ({ rule, subject }: CheckResult): boolean =>
    current.some((check) => check.severity === "block" && check.rule === rule && check.subject === subject);
  const path = networks.reach(migrationNetworkId, hostName(target));
  const { checks = [], testedAt = path?.testedAt ?? "" } = hostChecks.get(target) ?? {};
  const isOpen = ({ rule, subject }: CheckResult): boolean =>
    current.some(
      (check) => check.severity === "unknown" && check.rule === rule && [check.subject, target].includes(subject),
    );
  const closed: readonly CheckResult[] =
    path?.state === "missing" && path.isCertain === true
      ? [{ rule: "migration-network", severity: "block", subject: target, message: path.message, fix: path.fix }]
      : [];
  const held = [...checks, ...closed].filter((check) => check.severity === "block" && isOpen(check));
  return [
    ...gaps.filter((gap) => !isReported(gap)),
    ...held.map((check) => ({ ...check, message: heldText(check.message, testedAt) })),
  ];
}

/** The other checks judge the target's bridges and the switch ports as they are now. */
function isReadAgain(facts: MoveFacts, nic: VmNic, { by, doPortsLack }: Observation): boolean {
  if (by === "host") return facts.targetNetworking.unread.linux === undefined;
  return by === "ports" || (doPortsLack === true && areSwitchesRead(facts, nic));
}

function gapCheck({ vm, target, sourceHost }: MoveFacts, nic: VmNic, gap: NetworkGap): CheckResult {
  const { label, by, bytes, isCertain = false, message, testedAt, fix = "repair the network" } = gap;
  // Without a controller, only a running VM can disprove what its packets have shown.
  const isProof = sourceHost.known && nic.port === undefined ? by !== "vm" : true;
  // Without a third host, the fault may be on the side of the failed source.
  const isOfTarget = isCertain || (sourceHost.known && bytes === undefined);
  return {
    rule: bytes === undefined ? "vlan-heard" : "frame-size",
    severity: isProof && isOfTarget ? "block" : "warn",
    subject: `${vm.name}/${nic.mac}`,
    message: heldText(bytes === undefined ? `${label} does not reach ${target}: ${message}` : message, testedAt),
    fix: `${fix}; then test again: trunkline network check`,
  };
}

/** True if the newest evidence shows that frames pass between source and target in all networks of the NIC. */
export const areHostsJoined = (facts: MoveFacts, nic: VmNic, networks: ObservedNetworks): boolean =>
  networksOnTarget(facts, nic).every(
    ({ id }) => networks.reach(id, hostName(facts.target), { from: hostName(facts.source) })?.state === "ok",
  );

/** True if neither packets nor switch ports show whether all networks of the VM reach the target. */
export const isNetworkUnproven = (facts: MoveFacts, { networks }: RegularTests): boolean =>
  facts.vm.nics.some((nic) => {
    const isHeard = facts.vlanProofs.find(({ mac }) => mac === nic.mac)?.isHeard;
    if ((isHeard?.known === true && isHeard.value) || endsAtHost(nic, facts.sourceNetworking) === true) return false;
    return !areHostsJoined(facts, nic, networks) && !areSwitchesRead(facts, nic);
  });

function areSwitchesRead(facts: MoveFacts, nic: VmNic): boolean {
  const { source, target } = facts;
  const index = indexFabric(facts.fabric);
  const vlans = index.linksOf(target).length === 0 ? [] : vlansOfNic(facts, nic);
  return (
    vlans.length > 0 &&
    vlans.every(
      ({ place, vlan }) =>
        vlan !== undefined &&
        judgeNic(index, { source, target, nic: place, vlan }).doubts.every(({ kind }) => kind === "no-member"),
    )
  );
}
