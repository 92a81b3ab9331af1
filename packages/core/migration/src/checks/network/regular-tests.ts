/** Uses the regular tests of hosts where the checks of a VM prove nothing, for example because the VM cannot send. */
import { indexFabric, judgeNic } from "@trunkline/fabric";
import type { CheckResult, VmNic } from "@trunkline/model";
import { migrationNetworkId, networksOfNic } from "../../matrix/used-networks.ts";
import type { NetworkTest } from "../../matrix/used-networks.ts";
import type { MoveFacts } from "../facts.ts";
import { heldText, isConclusive } from "../held-blocks.ts";
import { bridgeOfNic } from "./nic-facts.ts";
import type { VlanProof } from "./nic-facts.ts";
import { vlansOfNic } from "./vlan-uplinks.ts";
import { isRouted } from "./vlan-verdict.ts";
import { hasRequestedNetwork } from "./network-mapping.ts";

export interface HostReadiness {
  readonly testedAt: string;
  /** By the ID of the network. */
  readonly networks: Readonly<Record<string, NetworkTest>>;
  readonly checks: readonly CheckResult[];
}

export interface RegularTests {
  readonly readiness: ReadonlyMap<string, HostReadiness>;
  networkTest(host: string, network: string): NetworkTest | undefined;
}

const testsOf = (facts: MoveFacts, nic: VmNic, tests: RegularTests) =>
  networksOfNic(nic, facts.sourceNetworking, facts.source, facts.inventory).map(({ id, label }) => {
    const here = tests.networkTest(facts.source, id);
    // The regular tests know only the names that hosts remember.
    const there = hasRequestedNetwork(facts, nic) ? undefined : tests.networkTest(facts.target, id);
    return { label, there, areJoined: there?.group !== undefined && there.group === here?.group };
  });

/** Returns the problems of the target that `current` neither reports nor disproves. */
export function knownProblemsOfTarget(
  facts: MoveFacts,
  current: readonly CheckResult[],
  tests: RegularTests,
): readonly CheckResult[] {
  const { vm, source, target, vlanProofs, fabric } = facts;
  if (source === target) return [];
  // After a failure of the source, a passed test may be that of a VM on any other host.
  const counts = (proof: VlanProof): boolean =>
    isConclusive(proof) && (facts.sourceHost.known || (proof.isHeard.known && !proof.isHeard.value));
  const untested = vm.nics.filter((nic) => !vlanProofs.some((proof) => proof.mac === nic.mac && counts(proof)));
  const gaps = untested.flatMap((nic) =>
    testsOf(facts, nic, tests).flatMap(({ label, there, areJoined }): readonly CheckResult[] => {
      if (there?.state !== "missing" || there.group === undefined || areJoined) return [];
      if (isRouted(indexFabric(fabric), nic.vlans, source, target)) return [];
      // `vlan-trunked` judges the ports as they are now.
      if (there.doPortsLack === true && areSwitchesRead(facts, nic)) return [];
      // Without a third host, the fault may be on the side of the failed source.
      const severity = there.isCertain === true || facts.sourceHost.known ? "block" : "warn";
      const message = heldText(`${label} does not reach ${target}: ${there.message}`, there.testedAt);
      const fix = `${there.fix ?? "repair the network"}; then test again: trunkline network check`;
      return [{ rule: "vlan-heard", severity, subject: `${vm.name}/${nic.mac}`, message, fix }];
    }),
  );
  const { checks = [], testedAt = tests.networkTest(target, migrationNetworkId)?.testedAt ?? "" } =
    tests.readiness.get(target) ?? {};
  const isOpen = ({ rule, subject }: CheckResult): boolean =>
    current.some(
      (check) => check.severity === "unknown" && check.rule === rule && [check.subject, target].includes(subject),
    );
  const { state, isCertain, message = "", fix } = tests.networkTest(target, migrationNetworkId) ?? {};
  const closed: readonly CheckResult[] =
    state === "missing" && isCertain === true
      ? [{ rule: "migration-network", severity: "block", subject: target, message, fix }]
      : [];
  const held = [...checks, ...closed].filter((check) => check.severity === "block" && isOpen(check));
  return [...gaps, ...held.map((check) => ({ ...check, message: heldText(check.message, testedAt) }))];
}

/** True if neither packets nor switch ports show whether all networks of the VM reach the target. */
export const isNetworkUnproven = (facts: MoveFacts, tests: RegularTests): boolean =>
  facts.vm.nics.some((nic) => {
    const isHeard = facts.vlanProofs.find(({ mac }) => mac === nic.mac)?.isHeard;
    if ((isHeard?.known === true && isHeard.value) || bridgeOfNic(nic, facts.sourceNetworking)?.uplinks?.length === 0)
      return false;
    return !testsOf(facts, nic, tests).every(({ areJoined }) => areJoined) && !areSwitchesRead(facts, nic);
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
