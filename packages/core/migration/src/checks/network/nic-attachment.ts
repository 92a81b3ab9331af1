import { renamedNic } from "@trunkline/model";
import type { CheckResult, VmDescription, VmNic } from "@trunkline/model";
import { bridgeAttachment } from "./nic-bridge.ts";
import { deviceAttachment } from "./nic-device.ts";
import type { MoveFacts } from "../facts.ts";
import { networkAttachment } from "./nic-network.ts";
import { withProposal } from "./network-mapping.ts";

export function nicsAttachable(facts: MoveFacts): readonly CheckResult[] {
  return facts.vm.nics.flatMap((nic) =>
    attachmentOf(facts, nic)
      .map((check) => withProposal(facts, nic, check))
      .map((check) => (nic.isLinkDown === true ? withoutLink(nic, check) : check)),
  );
}

/** Leaves out the NICs whose link is down, because they are in no network. */
export function withConnectedNics(vm: VmDescription): VmDescription {
  const nics = vm.nics.filter(({ isLinkDown }) => isLinkDown !== true);
  return nics.length === vm.nics.length ? vm : { ...vm, nics };
}

/** libvirt needs the bridge or device of such a NIC, but the NIC has no traffic to lose. */
function withoutLink({ mac }: VmNic, check: CheckResult): CheckResult {
  const { rule, severity, message } = check;
  if (severity === "pass")
    return { ...check, message: `${message}; the link of ${mac} is down, so its network is not tested` };
  if (rule !== "same-network" && rule !== "bridge-mtu") return check;
  return {
    ...check,
    severity: "warn",
    message: `${message}. This matters only later, because the link of ${mac} is down`,
  };
}

/** For a NIC in a libvirt network, libvirt chooses the bridge or device again on the target. */
function attachmentOf(facts: MoveFacts, nic: VmNic): readonly CheckResult[] {
  const { network, bridge } = renamedNic(nic, facts.renames);
  if (network !== undefined) return networkAttachment(facts, nic, network);
  if (nic.kind === "direct" || nic.kind === "hostdev") return deviceAttachment(facts, nic);
  if (bridge !== undefined) return bridgeAttachment(facts, nic, bridge);
  const about = { rule: "bridge-present", subject: `${facts.vm.name}/${nic.mac}` } as const;
  if (nic.kind === "user")
    return [
      {
        ...about,
        severity: "warn",
        message: "it uses QEMU's user-mode network: its connections end with the process on the source",
      },
    ];
  return [{ ...about, severity: "unknown", message: `a NIC of type ${nic.kind} depends on devices of the host` }];
}
