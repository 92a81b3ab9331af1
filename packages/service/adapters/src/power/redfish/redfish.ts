/** Controls a host's power by Redfish, with the resource ComputerSystem and its action Reset (DMTF DSP2046). */
import { TrunklineError, messageOf } from "@trunkline/model";
import type { CheckResult, HostName, PowerDuty, RedfishAccess } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { z } from "zod";
import { systemClock } from "../../system/system-clock.ts";
import type { Credentials } from "../accounts.ts";
import { checksOfAnswer, readingFrom, withMachine } from "../reading.ts";
import { RedfishLogin, link } from "./session.ts";
import type { RedfishSession } from "./session.ts";
import { adapterLimits } from "../../limits.ts";

const collectionSchema = z.object({ Members: z.array(link) });
const systemSchema = z.object({
  Id: z.string(),
  PowerState: z.string().nullish(),
  UUID: z.string().nullish(),
  Links: z.object({ Chassis: z.array(link).optional() }).optional(),
  Actions: z
    .object({
      "#ComputerSystem.Reset": z
        .object({
          target: z.string(),
          "ResetType@Redfish.AllowableValues": z.array(z.string()).optional(),
          "@Redfish.ActionInfo": z.string().optional(),
        })
        .optional(),
    })
    .optional(),
});
/** ActionInfo, in which newer services list the allowed values of ResetType (DSP0266). */
const actionInfoSchema = z.object({
  Parameters: z.array(z.object({ Name: z.string(), AllowableValues: z.array(z.string()).optional() })),
});
const chassisSchema = z.object({ EnvironmentMetrics: link.optional(), Power: link.optional() });
const metricsSchema = z.object({ PowerWatts: z.object({ Reading: z.number().nullish() }).nullish() });
/** The resource Power, which reports the power consumption. It is deprecated, but most controllers still use it. */
const powerSchema = z.object({
  PowerControl: z.array(z.object({ PowerConsumedWatts: z.number().nullish() })).optional(),
});

type System = z.output<typeof systemSchema>;

/**
 * Values of ResetType, in order of preference. ProLiant Gen9 and PowerEdge M630 have no GracefulShutdown.
 * PushPowerButton shuts down a running system but starts a system that is off, so the power state is always read right
 * before.
 */
const resetTypes = {
  "shut-down": ["GracefulShutdown", "PushPowerButton"],
  cut: ["ForceOff"],
  wake: ["On", "ForceOn", "PushPowerButton"],
} as const;

interface Resets {
  readonly target: string;
  /** Values of ResetType that the service lists; undefined if it lists none, so that any may work. */
  readonly allowed: readonly string[] | undefined;
}

export class RedfishControl implements PowerControl {
  readonly method = "redfish";
  readonly can: readonly PowerDuty[] = ["tell", "shut-down", "cut", "wake"];
  readonly host: HostName;
  readonly #access: RedfishAccess;
  readonly #credentials: () => Credentials;
  readonly #login: RedfishLogin;
  /** The path of the host's system, which is looked up once for each login. */
  readonly #systemPaths = new WeakMap<RedfishSession["root"], string>();

  constructor(host: HostName, access: RedfishAccess, credentials: () => Credentials) {
    this.host = host;
    this.#access = access;
    this.#credentials = credentials;
    this.#login = new RedfishLogin(host, access, credentials);
  }

  async read(signal: AbortSignal, also?: "watts"): Promise<PowerReading> {
    return await readingFrom(async () => await this.#ask(this.#login, signal, also), signal);
  }

  /** Uses its own login, which tests the password. */
  async check(signal: AbortSignal, hostUuid?: string): Promise<readonly CheckResult[]> {
    const login = new RedfishLogin(this.host, this.#access, this.#credentials);
    try {
      const answers = await checksOfAnswer(this.host, this.method, this.#ask(login, signal), hostUuid);
      return answers[0]?.severity === "pass" ? [...answers, await this.#checkOrders(login, signal)] : answers;
    } finally {
      await login.close();
    }
  }

  async close(): Promise<void> {
    await this.#login.close();
  }

  async powerOff(how: "shut-down" | "cut", signal: AbortSignal): Promise<void> {
    await this.#order("off", how, signal);
  }

  async powerOn(signal: AbortSignal): Promise<void> {
    await this.#order("on", "wake", signal);
  }

  /** Some services reject a command if the host is already in the requested state. */
  async #order(requested: "on" | "off", duty: keyof typeof resetTypes, signal: AbortSignal): Promise<void> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(adapterLimits.powerOrderMs)]);
    await this.#login.use(bounded, async (session) => {
      const system = await this.#system(session);
      if (this.#stateOf(system) === requested) return;
      const { target, allowed } = await this.#resetsOf(session, system);
      await session.post(target, { ResetType: this.#resetFor(duty, allowed) });
    });
  }

  async #ask(login: RedfishLogin, signal: AbortSignal, also?: "watts"): Promise<PowerReading> {
    return await login.use(signal, async (session) => {
      const system = await this.#system(session);
      const state = this.#stateOf(system);
      const watts = also === "watts" ? await wattsOf(session, system) : undefined;
      return withMachine({ state, watts }, system.UUID ?? undefined, this.#access);
    });
  }

  async #checkOrders(login: RedfishLogin, signal: AbortSignal): Promise<CheckResult> {
    const about = { rule: "power-orders", subject: this.host } as const;
    try {
      return await login.use(signal, async (session) => {
        const system = await this.#system(session);
        const { allowed } = await this.#resetsOf(session, system);
        this.#resetFor("shut-down", allowed);
        if (allowed === undefined || resetTypes.wake.some((type) => allowed.includes(type)))
          return { ...about, severity: "pass", message: "the Redfish service can shut the host down and start it" };
        // iRMC S4 lists only the commands that fit the current power state.
        const message = `the Redfish service of ${this.host} does not list a start command while the host is on`;
        return {
          ...about,
          severity: "unknown",
          message,
          fix: `evacuate the host and test it with: trunkline host test-wake`,
        };
      });
    } catch (error) {
      signal.throwIfAborted();
      const fix =
        "add the method ipmi for the same management controller to the inventory; IPMI can shut down most hosts";
      return { ...about, severity: "block", message: messageOf(error), fix };
    }
  }

  async #system(session: RedfishSession): Promise<System> {
    const path = this.#systemPaths.get(session.root) ?? (await this.#findSystem(session));
    this.#systemPaths.set(session.root, path);
    return await session.get(path, systemSchema);
  }

  async #findSystem(session: RedfishSession): Promise<string> {
    const { Members } = await session.get(session.root.Systems["@odata.id"], collectionSchema);
    const wanted = this.#access.system;
    const paths = Members.map((member) => member["@odata.id"]);
    const found = wanted === undefined ? paths : paths.filter((path) => path.split("/").includes(wanted));
    const [path, ...others] = found;
    if (path !== undefined && others.length === 0) return path;
    throw new TrunklineError(
      "power.failed",
      `the Redfish service of ${this.host} has ${wanted === undefined ? "several systems" : `no system "${wanted}"`}: ${paths.join(", ") || "none"}`,
      { hint: "Set system in the inventory to the one that belongs to the host." },
    );
  }

  /** A host that is powering on or off may run its operating system, so it counts as on. */
  #stateOf({ PowerState: output }: System): "on" | "off" {
    if (output === "On" || output === "PoweringOn" || output === "PoweringOff") return "on";
    if (output === "Off") return "off";
    throw new TrunklineError(
      "power.failed",
      `the Redfish service of ${this.host} reports the unknown power state "${output ?? ""}"`,
    );
  }

  async #resetsOf(session: RedfishSession, system: System): Promise<Resets> {
    const action = system.Actions?.["#ComputerSystem.Reset"];
    if (action === undefined)
      throw new TrunklineError(
        "power.failed",
        `the Redfish service of ${this.host} cannot control the power of the host`,
      );
    const listed = action["ResetType@Redfish.AllowableValues"];
    const info = action["@Redfish.ActionInfo"];
    if (listed !== undefined || info === undefined) return { target: action.target, allowed: listed };
    const { Parameters } = await session.get(info, actionInfoSchema);
    const allowed = Parameters.find(({ Name }) => Name === "ResetType")?.AllowableValues;
    return { target: action.target, allowed };
  }

  #resetFor(duty: keyof typeof resetTypes, allowed: Resets["allowed"]): string {
    const type = resetTypes[duty].find((candidate) => allowed === undefined || allowed.includes(candidate));
    if (type !== undefined) return type;
    const wanted = resetTypes[duty].join(" or ");
    throw new TrunklineError(
      "power.failed",
      `the Redfish service of ${this.host} does not support ${wanted}; it supports ${allowed?.join(", ") ?? "no commands"}`,
    );
  }
}

async function wattsOf(session: RedfishSession, system: System): Promise<number | undefined> {
  const path = system.Links?.Chassis?.[0]?.["@odata.id"];
  if (path === undefined) return undefined;
  try {
    const { EnvironmentMetrics, Power } = await session.get(path, chassisSchema);
    if (EnvironmentMetrics !== undefined) {
      const metrics = await session.get(EnvironmentMetrics["@odata.id"], metricsSchema);
      const reading = metrics.PowerWatts?.Reading ?? undefined;
      if (reading !== undefined) return reading;
    }
    if (Power === undefined) return undefined;
    const power = await session.get(Power["@odata.id"], powerSchema);
    return power.PowerControl?.[0]?.PowerConsumedWatts ?? undefined;
  } catch {
    return undefined;
  }
}
