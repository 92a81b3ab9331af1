/** Checks what the VM's definition does not show: VLANs that the guest tags itself, and the size of its frames. */
import { indexFabric } from "@trunkline/fabric";
import type { CheckOutcome, CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { standardMtu } from "./nic-facts.ts";
import type { GuestTraffic, GuestVlan } from "./nic-facts.ts";
import { switchPortText } from "./vlan-packet-test.ts";
import { vlanResults } from "./vlan-trunked.ts";
import { vlansOfNic } from "./vlan-uplinks.ts";

export function guestTrafficPasses(facts: MoveFacts): readonly CheckResult[] {
  return facts.vm.nics.flatMap((nic) => {
    const traffic = facts.guestTraffic?.find(({ mac }) => mac === nic.mac);
    if (traffic === undefined) return [];
    const proof = facts.vlanProofs.find(({ mac }) => mac === nic.mac);
    const port = (): string => switchPortText(facts, proof ?? {});
    const subject = `${facts.vm.name}/${nic.mac}`;
    const { vlans } = traffic;
    const ofVlans = vlans.known
      ? vlans.value.map((vlan) => vlanVerdict(facts, nic, vlan, port))
      : [unobserved(facts, vlans.why)];
    return [
      ...ofVlans.map((verdict) => ({ rule: "guest-vlan" as const, subject, ...verdict })),
      ...sizeVerdicts(facts, nic, traffic, port).map((verdict) => ({
        rule: "frame-size" as const,
        subject,
        ...verdict,
      })),
    ];
  });
}

const unobserved = ({ vm, source }: MoveFacts, why: string): CheckOutcome => ({
  severity: "unknown",
  message: `it is unknown whether ${vm.name} tags VLANs itself: ${why}`,
  fix: `install tcpdump on ${source}, and give the login root or sudo`,
});

function vlanVerdict(facts: MoveFacts, nic: VmNic, found: GuestVlan, port: () => string): CheckOutcome {
  const { vm, source, target } = facts;
  const { vlan, arrives, droppedAt, worksOnSource } = found;
  const tags = `${vm.name} tags VLAN ${vlan} itself`;
  const bridge = `${nic.bridge ?? "the bridge"} on ${target}`;
  if (droppedAt === "uplink")
    return {
      severity: "block",
      message: `${tags}, but the uplink of ${bridge} does not pass this VLAN to the bridge`,
      fix: `allow VLAN ${vlan} on the uplink of ${bridge}; a VLAN device for ${vlan} belongs on the bridge, because on the uplink it takes all frames of the VLAN`,
    };
  const isLost = arrives.known && !arrives.value;
  const gap = arrives.known && arrives.value ? undefined : gapOnSwitches(facts, nic, vlan);
  if (gap !== undefined) return { severity: "block", message: `${tags}, but ${gap.message}`, fix: gap.fix };
  if (droppedAt === "port" || (droppedAt === "hook" && !isLost))
    return {
      severity: droppedAt === "hook" ? "warn" : "block",
      message: `${tags}, but ${bridge} passes only the VLANs of the VM's definition${droppedAt === "hook" ? ", unless a hook script adds others" : ""}`,
      fix: `add <tag id='${vlan}'/> to a <vlan trunk='yes'> of the interface (for Linux bridges, libvirt 11 and later)`,
    };
  if (!arrives.known)
    return {
      severity: "unknown",
      message: `${tags}, and it could not be tested whether this VLAN reaches ${target}: ${arrives.why}`,
      fix: `check that ${port()} carries VLAN ${vlan}`,
    };
  if (arrives.value)
    return { severity: "pass", message: `${tags}, and test frames in this VLAN pass between ${source} and ${target}` };
  return {
    severity: worksOnSource === true ? "block" : "warn",
    message: `${tags}, but test frames in this VLAN do not pass between ${source} and ${target}: the VM would lose the VLAN${worksOnSource === true ? "" : `, unless ${source} lacks it already`}`,
    fix: `allow VLAN ${vlan} on ${port()}`,
  };
}

/** Judges the guest's VLAN on the ports that were read, like a VLAN of the VM's definition. */
function gapOnSwitches(facts: MoveFacts, nic: VmNic, vlan: number): CheckResult | undefined {
  const [own] = vlansOfNic(facts, nic);
  const question = { ...facts, index: indexFabric(facts.fabric), nic: { ...own?.place, guestTag: vlan }, vlan };
  return vlanResults(question).find(({ severity }) => severity === "block");
}

function sizeVerdicts(
  { vm, source, target }: MoveFacts,
  { mtu }: VmNic,
  { fullSize }: GuestTraffic,
  port: () => string,
): readonly CheckOutcome[] {
  if (fullSize === undefined) return [];
  const { bytes, arrives, worksOnSource } = fullSize;
  const [packets, hosts] = [`packets of ${bytes} bytes`, `between ${source} and ${target}`];
  if (arrives.known && !arrives.value) {
    // Without an MTU in the definition, the guest may use a smaller one than its bridge.
    const isProven = worksOnSource === true && mtu !== undefined;
    return [
      {
        severity: isProven ? "block" : "warn",
        message: `${packets} do not pass ${hosts}, although small ones do: ${vm.name} ${isProven ? "would" : "may"} lose packets of its full MTU`,
        fix: `set an MTU of ${bytes} bytes on ${port()}, and on all other ports ${hosts}`,
      },
    ];
  }
  if (bytes <= standardMtu) return [];
  if (arrives.known) return [{ severity: "pass", message: `${packets} pass ${hosts}` }];
  const message = `it could not be tested whether ${packets} pass ${hosts}: ${arrives.why}`;
  return [{ severity: "unknown", message, fix: `check the MTU of ${port()}` }];
}
