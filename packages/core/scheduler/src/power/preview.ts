/** Describes what putting a host to sleep does, for the person who confirms it. Pure. */
import { commandLine } from "@trunkline/model";
import type { HostName, HostServices, HostStandby, StandbyPreview } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { PowerControl } from "./steps.ts";
import { whyServing } from "./what-host-serves.ts";

export interface StandbyQuestion {
  readonly host: HostName;
  readonly action: StandbyPreview["action"];
  readonly phase: HostStandby["phase"];
  readonly lastExit: HostStandby["lastExit"];
  readonly vms: readonly { readonly name: string }[];
  readonly controls: readonly PowerControl[];
  readonly against: string | null;
  readonly services: HostServices;
}

export function previewStandby(question: StandbyQuestion): StandbyPreview {
  const { host, action, phase, controls, against, services } = question;
  const off = controls.find(({ can }) => can.includes("shut-down") || can.includes("cut"));
  const on = controls.find(({ can }) => can.includes("wake"));
  const obstacle =
    phase !== "awake"
      ? `${host} is ${phase}`
      : off === undefined || on === undefined
        ? `no power control is known that turns ${host} off and wakes it`
        : against;
  const serving = whyServing(services);
  return {
    host,
    action,
    effects: obstacle === null && off !== undefined && on !== undefined ? effectsOf(question, off, on) : [],
    services,
    refusal: obstacle ?? serving,
    canForce: obstacle === null && serving !== null,
  };
}

function effectsOf(
  { host, action, vms, lastExit }: StandbyQuestion,
  off: PowerControl,
  on: PowerControl,
): readonly string[] {
  const isCut = !off.can.includes("shut-down");
  const proof =
    lastExit === null
      ? "Waking has never been tried: if it fails, somebody has to switch the host on by hand."
      : lastExit.outcome === "succeeded"
        ? `The last time, waking took ${Math.round(lastExit.tookMs / 1_000)} s.`
        : `The last time, waking failed: ${lastExit.why ?? "for an unknown reason"}. Somebody may have to switch the host on by hand.`;
  return [
    vms.length === 0
      ? `No VM runs on ${host}.`
      : `${movedText(vms)} to other hosts. If a VM cannot leave, ${host} stays on.`,
    `${host} accepts no VMs until it is awake again.`,
    isCut ? `The power of ${host} is cut by ${off.method}.` : `${host} is shut down by ${off.method}.`,
    action === "test-wake"
      ? `As soon as it is off, it is woken by ${on.method}. ${proof}`
      : `It stays off until the other hosts need it, or until: ${commandLine`trunkline host wake ${host}`}. ${proof}`,
  ];
}

function movedText(vms: StandbyQuestion["vms"]): string {
  const named = vms.slice(0, limits.previewedVms).map(({ name }) => name);
  const more = vms.length - named.length;
  const names = `${named.join(", ")}${more === 0 ? "" : ` and ${more} more`}`;
  return vms.length === 1 ? `The VM ${names} migrates` : `${vms.length} VMs migrate (${names})`;
}
