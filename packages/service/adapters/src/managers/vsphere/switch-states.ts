/** Reads what vCenter does not report as changes of a distributed switch: single ports, LAGs and the health check. */
import { TrunklineError } from "@trunkline/model";
import type { ManagerRemark } from "@trunkline/model";
import { managerLimits } from "../limits.ts";
import { itself, nameOf, pageLimits, retrieve } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import { SoapFault } from "./session.ts";
import type { Session } from "./session.ts";
import { find, findAll, isTrue, textAt } from "./xml.ts";
import type { Element } from "./xml.ts";

export interface SwitchPort {
  readonly group: string | undefined;
  /** The settings in effect, if the port has some of its own. */
  readonly setting: Element | undefined;
}

export interface SwitchState {
  /** Connected ports by their key. */
  readonly ports: ReadonlyMap<string, SwitchPort>;
  readonly lags: readonly Element[];
  /** Results of the enabled health checks, by the key of the host. */
  readonly health: ReadonlyMap<string, readonly Element[]>;
  /** Why the other fields are old or empty. */
  readonly problem?: string;
}

export class SwitchStates {
  /** By the UUID of the switch. */
  readonly states = new Map<string, SwitchState>();
  readonly #readMs = new Map<string, number>();

  /** A failed call keeps the last values, so that it ends no block. */
  async update(
    session: Session,
    switches: readonly VimObject[],
    nowMs: number,
    signal: AbortSignal,
  ): Promise<readonly ManagerRemark[]> {
    const due = switches.filter(({ id }) => nowMs >= (this.#readMs.get(id) ?? -Infinity) + managerLimits.switchAgeMs);
    // One after the other, because a recording has the answers of the property collector in their order.
    for (const object of due) {
      const {
        ports = new Map<string, SwitchPort>(),
        lags = [],
        health = new Map<string, readonly Element[]>(),
      } = this.states.get(switchUuidOf(object)) ?? {};
      let state: SwitchState = { ports, lags, health };
      for (const read of [readSettings, readPorts])
        try {
          state = { ...state, ...(await read(session, object, signal)) };
        } catch (error) {
          if (!(error instanceof TrunklineError) || (error instanceof SoapFault && error.kind === "NotAuthenticated"))
            throw error;
          state = {
            ...state,
            problem: `the ports or the health check of ${nameOf(object)} could not be read: ${error.message}`,
          };
        }
      this.states.set(switchUuidOf(object), state);
      this.#readMs.set(object.id, nowMs);
    }
    return switches
      .flatMap((object) => this.states.get(switchUuidOf(object))?.problem ?? [])
      .map((message) => ({ message }));
  }
}

export const switchUuidOf = ({ values }: VimObject): string => values.get("uuid")?.text ?? "";

async function readSettings(session: Session, { type, id }: VimObject, signal: AbortSignal) {
  const [object] = await retrieve(
    session,
    { paths: { [type]: ["config", "runtime"] }, objects: [itself({ type, id })] },
    signal,
  );
  const config = object?.values.get("config");
  const isTeaming = (element: Element): boolean => element.type?.includes("Teaming") === true;
  const enabled = findAll(config, "healthCheckConfig")
    .filter((check) => isTrue(find(check, "enable")))
    .map(isTeaming);
  const health = findAll(object?.values.get("runtime"), "hostMemberRuntime").map(
    (member) =>
      [
        textAt(member, "host") ?? "",
        findAll(member, "healthCheckResult").filter((result) => enabled.includes(isTeaming(result))),
      ] as const,
  );
  return { lags: findAll(config, "lacpGroupConfig"), health: new Map(health) };
}

async function readPorts(session: Session, { type, id }: VimObject, signal: AbortSignal) {
  const answer = await session.call(
    "FetchDVPorts",
    { type, id },
    { criteria: { connected: true } },
    signal,
    pageLimits,
  );
  const isOwn = (policy: Element | undefined): boolean =>
    policy !== undefined && (textAt(policy, "inherited") === "false" || policy.children.some(isOwn));
  const ports = answer.map((port): readonly [string, SwitchPort] => {
    const setting = find(port, "config.setting");
    const hasOwn = ["blocked", "vlan", "uplinkTeamingPolicy"].some((name) => isOwn(find(setting, name)));
    return [textAt(port, "key") ?? "", { group: textAt(port, "portgroupKey"), setting: hasOwn ? setting : undefined }];
  });
  // A copy frees the text of the answer, to which the parsed strings refer.
  return { ports: structuredClone(new Map(ports)) };
}
