import type { HostHealth, UpdateOptions } from "@trunkline/model";

/** Returns the problems that the host did not have before its update. Without any, the host may take VMs. */
export function healthProblems(
  before: HostHealth,
  after: HostHealth,
  { reboot }: Pick<UpdateOptions, "reboot">,
): readonly string[] {
  const lost = <Value>(one: readonly Value[], other: readonly Value[]): readonly Value[] =>
    one.filter((value) => !other.includes(value));
  const missing = (what: string, values: readonly (string | number)[]): readonly string[] =>
    values.length === 0 ? [] : [`${what} missing: ${values.join(", ")}`];
  const known = new Set(before.reboot.map(subjectOf));
  const due = reboot === "never" ? [] : after.reboot.filter((reason) => !known.has(subjectOf(reason)));
  return [
    ...(after.hostUuid === before.hostUuid ? [] : ["another machine answers at its address"]),
    ...(after.memoryMiB >= before.memoryMiB * leastMemoryShare
      ? []
      : [`it has ${after.memoryMiB} MiB of memory instead of ${before.memoryMiB} MiB`]),
    ...(after.cpuThreads >= before.cpuThreads
      ? []
      : [`it has ${after.cpuThreads} CPU threads instead of ${before.cpuThreads}`]),
    ...(before.hasKvm === true && after.hasKvm === false ? ["KVM is no longer available"] : []),
    ...missing("storage pools", lost(before.pools, after.pools)),
    ...missing("virtual networks", lost(before.networks, after.networks)),
    ...before.links.flatMap(({ name, mtu, isUp }) => {
      const now = after.links.find((link) => link.name === name);
      if (now === undefined) return [`the network device ${name} is missing`];
      if (isUp === true && now.isUp === false) return [`the network device ${name} is down`];
      const isLess = mtu !== null && now.mtu !== null && now.mtu < mtu;
      return isLess ? [`${name} has an MTU of ${now.mtu} instead of ${mtu}`] : [];
    }),
    ...slowerCards(before, after),
    ...missing("IP addresses", lost(before.addresses ?? [], after.addresses ?? before.addresses ?? [])),
    ...missing("VLANs", lost(before.vlans, after.vlans)),
    ...missing("mounted folders", lost(before.mounts ?? [], after.mounts ?? before.mounts ?? [])),
    ...clockProblem(before, after),
    ...due.map((reason) => `it still needs a reboot: ${reason}`),
  ];
}

/** @returns differences that do not prevent VMs from running on the host. */
export function healthRemarks(before: HostHealth, after: HostHealth): readonly string[] {
  const features = (before.cpuFeatures ?? []).filter((one) => after.cpuFeatures?.includes(one) === false);
  const units = (after.failedUnits ?? []).filter((one) => before.failedUnits?.includes(one) === false);
  const isOtherMicrocode =
    before.microcode !== undefined && after.microcode !== undefined && before.microcode !== after.microcode;
  return [
    ...(isOtherMicrocode ? [`microcode ${before.microcode} is now ${after.microcode}`] : []),
    ...(features.length === 0 ? [] : [`the processor no longer has ${features.join(", ")}`]),
    ...(units.length === 0 ? [] : [`failed services: ${units.join(", ")}`]),
    ...after.reboot.map((reason) => `it still needs a reboot: ${reason}`),
  ];
}

const slowerCards = ({ speedsMbps: before = {} }: HostHealth, { speedsMbps: after }: HostHealth): readonly string[] =>
  Object.entries(before).flatMap(([name, earlier]) => {
    const now = after?.[name] ?? earlier;
    return now < earlier ? [`${name} runs at ${now} Mbit/s instead of ${earlier} Mbit/s`] : [];
  });

/** Reports a clock only if it is certainly further from the controller's clock than before. */
function clockProblem(before: HostHealth, after: HostHealth): readonly string[] {
  if (before.clockOffsetMs === undefined || after.clockOffsetMs === undefined) return [];
  const mostBeforeMs = Math.abs(before.clockOffsetMs) + (before.clockErrorMs ?? 0);
  const leastAfterMs = Math.abs(after.clockOffsetMs) - (after.clockErrorMs ?? 0);
  if (leastAfterMs - mostBeforeMs <= clockToleranceMs) return [];
  return [`its clock differs by ${Math.round(Math.abs(after.clockOffsetMs) / 1_000)} s from that of the controller`];
}

const clockToleranceMs = 1_000;

const subjectOf = (reason: string): string => reason.split(",")[0] ?? reason;

/** Share of its earlier memory that a host must have after an update. A new kernel may reserve slightly more memory. */
const leastMemoryShare = 0.98;
