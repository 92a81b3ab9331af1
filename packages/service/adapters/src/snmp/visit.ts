import { TrunklineError } from "@trunkline/model";
import type { SnmpAccess, SnmpLogin, SwitchRemark } from "@trunkline/model";
import { agentTables } from "./agent-tables.ts";
import { columns, scalars } from "./columns.ts";
import type { ColumnName } from "./columns.ts";
import type { Pace } from "./pace.ts";
import { toNumber } from "./row.ts";
import type { Value } from "./row.ts";
import { openSession } from "./session.ts";
import type { AgentSession, InTurn } from "./session.ts";
import type { SwitchTables } from "./switch-tables.ts";
import { snmpLimits } from "./limits.ts";

const limits = {
  snmpSwitchMs: 120_000,
} as const;

export interface Visit {
  readonly session: AgentSession;
  readonly signal: AbortSignal;
  readonly tables: SwitchTables;
  readonly remarks: readonly SwitchRemark[];
  readonly silentVlans: readonly number[];
  readonly value: (oid: string) => Promise<Value | undefined>;
  readonly bridgeOf: (vlan: number) => Promise<AgentSession | undefined>;
}

export interface VisitOptions {
  readonly inTurn: InTurn;
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
  readonly pace?: Pace;
}

export async function visitSwitch<Out>(
  access: SnmpAccess,
  { inTurn, signal: caller, timeoutMs: limitMs = limits.snmpSwitchMs, pace }: VisitOptions,
  work: (visit: Visit) => Promise<Out>,
): Promise<Out> {
  const tooLong = AbortSignal.timeout(limitMs);
  const signal = AbortSignal.any([caller, tooLong]);
  const sessions: AgentSession[] = [];
  const remarks: SwitchRemark[] = [];
  const silentVlans: number[] = [];
  const remark = (message: string): void => {
    remarks.push({ message, fix: "check whether the switch is overloaded, and read it again" });
  };
  const open = async (login: SnmpLogin, timeoutMs?: number): Promise<AgentSession> => {
    const session = await openSession({ ...access, login }, { inTurn, ...(timeoutMs !== undefined && { timeoutMs }) });
    sessions.push(session);
    return session;
  };
  const bridgeOf = async (vlan: number): Promise<AgentSession | undefined> => {
    const bridge = await open(loginInVlan(access.login, vlan), snmpLimits.snmpProbeMs);
    if (await isAnswering(bridge, signal)) return bridge;
    silentVlans.push(vlan);
    return undefined;
  };
  const walk = { signal, remark, ...(pace !== undefined && { pace }) };
  const inVlan = async (vlan: number): Promise<SwitchTables | undefined> => {
    const bridge = await bridgeOf(vlan);
    return bridge === undefined ? undefined : agentTables({ ...walk, session: bridge, inVlan });
  };
  try {
    const session = await open(access.login);
    const tables = agentTables({ ...walk, session, inVlan });
    const value = async (oid: string): Promise<Value | undefined> => await valueAt(session, oid, signal);
    return await work({ session, signal, tables, remarks, silentVlans, value, bridgeOf });
  } catch (error) {
    if (!tooLong.aborted || caller.aborted) throw error;
    throw new TrunklineError(
      "switch.silent",
      `reading ${access.address} took longer than ${limitMs / 1_000} s and was stopped`,
      {
        hint: "The CPU of the switch may be overloaded: show processes cpu. The incomplete data was discarded.",
        cause: error,
      },
    );
  } finally {
    for (const session of sessions) session.close();
  }
}

async function valueAt(session: AgentSession, oid: string, signal: AbortSignal): Promise<Value | undefined> {
  const answer = await session.get(oid, signal);
  return answer.kind === "objects" ? answer.objects[0]?.value : undefined;
}

export const cellOf =
  (session: AgentSession, signal: AbortSignal) =>
  async (name: ColumnName, index: string): Promise<number | undefined> =>
    toNumber(await valueAt(session, `${columns[name]}.${index}`, signal));

export const cellBelow =
  (session: AgentSession, signal: AbortSignal) =>
  async (name: ColumnName, index: string): Promise<number | undefined> => {
    const prefix = `${columns[name]}.${index}`;
    const answer = await session.next(prefix, 1, signal);
    const first = answer.kind === "objects" ? answer.objects[0] : undefined;
    return first?.oid.startsWith(`${prefix}.`) === true ? toNumber(first.value) : undefined;
  };

/** Returns the login for one VLAN's bridge on a Cisco switch (Cisco document 13492). */
function loginInVlan(login: SnmpLogin, vlan: number): SnmpLogin {
  return login.version === "2c"
    ? { ...login, community: `${login.community}@${vlan}` }
    : { ...login, context: `vlan-${vlan}` };
}

async function isAnswering(session: AgentSession, signal: AbortSignal): Promise<boolean> {
  for (let attempt = 1; attempt < snmpLimits.snmpAttempts; attempt += 1) {
    const answer = await session.get(scalars.dot1dBaseBridgeAddress, signal);
    if (answer.kind !== "silence") return true;
  }
  return false;
}
