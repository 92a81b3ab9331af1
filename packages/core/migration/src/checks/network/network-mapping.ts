/** Judges NICs that get another network on the target, and proposes one for NICs whose network is missing there. */
import {
  commandLine,
  commonNetworkName,
  namesOfHost,
  networkNameOf,
  noHosts,
  renamedNic,
  replacedStart,
} from "@trunkline/model";
import type { CheckResult, NetworkChoice, VmNic } from "@trunkline/model";
import { networksOffered } from "../../renames/network-renames.ts";
import type { MoveFacts } from "../facts.ts";
import type { NetworkMatch } from "./nic-facts.ts";

/** An administrator has declared the names that hosts remember, so only a failed test blocks them. */
export function mappedNetworksMatch(facts: MoveFacts): readonly CheckResult[] {
  const { vm, source, target, renames } = facts;
  return vm.nics.flatMap((nic): readonly CheckResult[] => {
    const isSame = matchOf(facts, nic)?.isSame;
    if (isSame === undefined) return [];
    const [from = "", to = ""] = [nic, renamedNic(nic, renames)].map(networkNameOf);
    const about = { rule: "network-mapping", subject: `${vm.name}/${nic.mac}` } as const;
    const both = `${from} on ${source} and ${to} on ${target}`;
    if (isProvenSame(facts, nic))
      return [{ ...about, severity: "pass", message: `packets show that ${both} are the same network` }];
    const message = isSame.known
      ? `${both} are different networks: packets of the first do not arrive in the second`
      : `packets do not show that ${both} are the same network: ${isSame.why}`;
    if (!isSame.known && !hasRequestedNetwork(facts, nic)) return [{ ...about, severity: "unknown", message }];
    const fix = `choose another network of ${target}. If ${vm.name} belongs in ${to}, migrate it with --accept network-mapping`;
    return [{ ...about, severity: "block", message, fix: proposalText(facts, nic) ?? fix }];
  });
}

const hasRequestedNetwork = ({ requestedNetworks = [] }: MoveFacts, nic: VmNic): boolean =>
  requestedNetworks.some(({ from, to }) => replacedStart(networkNameOf(nic) ?? "", [[from, to]]) !== undefined);

export function isProvenSame(facts: MoveFacts, nic: VmNic): boolean {
  const isSame = matchOf(facts, nic)?.isSame;
  return isSame?.known === true && isSame.value;
}

export function withProposal(facts: MoveFacts, nic: VmNic, check: CheckResult): CheckResult {
  const fix = check.severity === "block" ? proposalText(facts, nic) : undefined;
  return fix === undefined ? check : { ...check, fix };
}

export function networkChoicesOf(facts: MoveFacts): readonly NetworkChoice[] {
  const offered = networksOffered(facts.targetNetworking);
  const choices = facts.vm.nics.flatMap((nic) => {
    const [from, to] = [nic, renamedNic(nic, facts.renames)].map(networkNameOf);
    if (from === undefined || to === undefined) return [];
    return [{ from, to, offered, match: isProvenSame(facts, nic) ? to : matchOf(facts, nic)?.proposal }];
  });
  return [...new Map(choices.map((choice) => [choice.from, choice])).values()];
}

function proposalText(facts: MoveFacts, nic: VmNic): string | undefined {
  const { source, target, inventory = noHosts } = facts;
  const sourceNames = namesOfHost(inventory, source);
  const [from, to] = [networkNameOf(nic), matchOf(facts, nic)?.proposal];
  if (from === undefined || to === undefined) return undefined;
  const once = commandLine`--network ${`${from}=${to}`}`;
  const always = commandLine`trunkline host set ${target} --network ${`${commonNetworkName(sourceNames, from)}=${to}`}`;
  return `packets show that ${to} on ${target} is the same network. Migrate with ${once}, or let the host remember its name: ${always}`;
}

const matchOf = ({ networkMatches }: MoveFacts, nic: VmNic): NetworkMatch | undefined =>
  networkMatches?.find(({ mac }) => mac === nic.mac);
