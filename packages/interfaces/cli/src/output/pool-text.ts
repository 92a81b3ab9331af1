import type { PoolStatus, PoolVm, ResourceClaim } from "@trunkline/model";
import { tableLines } from "@trunkline/model";
import type { Lines } from "./lines.ts";

export function poolListText(statuses: readonly PoolStatus[]): Lines {
  if (statuses.length === 0) return "there are no pools; trunkline pool set --help shows how to add one";
  const members = statuses.flatMap(({ pool }) => pool.vms.map((vm) => `  ${pool.name}: ${vm.name}${claimsText(vm)}`));
  return [tableLines(nested(statuses), columns), ...members, ...enforcementLines(statuses)];
}

function enforcementLines(statuses: readonly PoolStatus[]): readonly string[] {
  if (statuses.every(({ cpuControls }) => cpuControls === undefined))
    return [
      "CPU values affect placement only, and memory values are not enforced.",
      "To apply CPU shares and limits on the hosts:",
      "  trunkline setting set pools.enforceCpu true",
    ];
  const open = statuses.flatMap(({ cpuControls = [] }) => cpuControls.filter(({ state }) => state !== "applied"));
  return [
    "A running controller applies CPU shares and limits. Reservations and memory values are not enforced.",
    ...open.map(({ name, why }) => `  ${name}: ${why === null ? "not applied yet" : `not applied: ${why}`}`),
  ];
}

interface Row extends PoolStatus {
  readonly depth: number;
}

function nested(statuses: readonly PoolStatus[]): readonly Row[] {
  const names = new Set(statuses.map(({ pool }) => pool.name));
  const below = (parent: string | null, depth: number): readonly Row[] =>
    statuses
      .filter(({ pool }) => (pool.parent !== null && names.has(pool.parent) ? pool.parent : null) === parent)
      .flatMap((status) => [{ ...status, depth }, ...below(status.pool.name, depth + 1)]);
  return below(null, 0);
}

const columns = [
  { title: "POOL", value: ({ pool, depth }: Row) => `${"  ".repeat(depth)}${pool.name}` },
  { title: "SHARES", value: ({ pool }: Row) => `${pool.cpu.shares}/${pool.memory.shares}` },
  { title: "THREADS RESERVED", value: ({ cpu }: Row) => amount(cpu.reserved), isNumber: true },
  { title: "LIMIT", value: ({ pool }: Row) => limitText(pool.cpu), isNumber: true },
  { title: "DEMAND", value: ({ cpu }: Row) => amount(cpu.demand), isNumber: true },
  { title: "ENTITLED", value: ({ cpu }: Row) => amount(cpu.entitlement), isNumber: true },
  { title: "MiB RESERVED", value: ({ memory }: Row) => amount(memory.reserved), isNumber: true },
  { title: "LIMIT", value: ({ pool }: Row) => limitText(pool.memory), isNumber: true },
  { title: "DEMAND", value: ({ memory }: Row) => amount(memory.demand), isNumber: true },
  { title: "ENTITLED", value: ({ memory }: Row) => amount(memory.entitlement), isNumber: true },
] as const;

function claimsText({ cpu, memory }: PoolVm): string {
  const parts = [...claimText(cpu, "CPU", "threads"), ...claimText(memory, "memory", "MiB")];
  return parts.length === 0 ? "" : `, ${parts.join(", ")}`;
}

const claimText = ({ shares, reservation, limit }: ResourceClaim, what: string, unit: string): readonly string[] => [
  ...(shares === "normal" ? [] : [`${what} shares ${shares}`]),
  ...(reservation === 0 ? [] : [`${amount(reservation)} ${unit} reserved`]),
  ...(limit === null ? [] : [`at most ${amount(limit)} ${unit}`]),
];

const limitText = ({ limit }: ResourceClaim): string => (limit === null ? "–" : amount(limit));
const amount = (value: number): string => String(Math.round(value * 10) / 10);
