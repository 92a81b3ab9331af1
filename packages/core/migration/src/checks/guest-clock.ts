/** Checks the clocks that a guest takes from its host. */
import { commandLine } from "@trunkline/model";
import type { CheckOutcome, CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

/** libvirt accepts a difference of 250 parts per million (qemuProcessStartValidateTSC). */
const tscTolerance = 250e-6;

const about = ({ vm }: MoveFacts) => ({ rule: "guest-clock", subject: vm.name }) as const;

export const clockKept = (facts: MoveFacts): readonly CheckResult[] =>
  [timeZone(facts), counter(facts)].flatMap((verdict) =>
    verdict === undefined ? [] : { ...about(facts), ...verdict },
  );

/** QEMU's target/i386/machine.c refuses the state of such a guest at the switch-over. */
export function reenlightenment(facts: MoveFacts): readonly CheckResult[] {
  const { name, needs } = facts.vm;
  if (needs?.hasReenlightenment !== true || needs.tscHz !== undefined) return [];
  const message = `${name} has Hyper-V reenlightenment without a TSC frequency: if the guest runs Hyper-V, the migration fails at its end, and the VM stays`;
  const fix = `add <timer name='tsc' frequency='HZ'/> to its clock for the next start: ${commandLine`virsh edit ${name}`}`;
  return [{ ...about(facts), severity: "warn", message, fix }];
}

function timeZone({ vm, source, target, settings }: MoveFacts): CheckOutcome | undefined {
  if (settings?.utcOffsets === undefined) return undefined;
  const [from, to] = settings.utcOffsets;
  const local = `the clock of ${vm.name} has the local time of its host`;
  const fix = `use the same time zone on both hosts, or <clock offset='timezone' timezone='ZONE'>: ${commandLine`virsh edit ${vm.name}`}`;
  if (!from.known || !to.known)
    return {
      severity: "unknown",
      message: `${local}, and the time zone of ${from.known ? target : source} could not be read`,
      fix,
    };
  if (from.value === to.value) return undefined;
  const message = `${local}, which is UTC${from.value} on ${source} and UTC${to.value} on ${target}: it jumps when the VM starts there`;
  return { severity: "warn", message, fix };
}

function counter({ vm, target, equipment }: MoveFacts): CheckOutcome | undefined {
  const wantedHz = vm.needs?.tscHz;
  if (wantedHz === undefined || vm.accelerator !== "kvm") return undefined;
  const needs = `${vm.name} needs a time stamp counter of ${wantedHz} Hz`;
  if (!equipment.known)
    return { severity: "unknown", message: `${needs}, and ${target} did not report its own: ${equipment.why}` };
  const { fixedTscHz = wantedHz } = equipment.value;
  if (Math.abs(fixedTscHz - wantedHz) <= fixedTscHz * tscTolerance) return undefined;
  return {
    severity: "block",
    message: `${needs}, but ${target} has ${fixedTscHz} Hz and cannot scale it`,
    fix: "choose a target with this frequency, or with TSC scaling",
  };
}
