/**
 * Suspends a host by its libvirt (virNodeSuspendForDuration). libvirt requires a duration and sets the host's clock to
 * wake it up afterwards. Waking it earlier needs Wake-on-LAN or a management controller.
 */
import { suspendTarget } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { CheckResult, HostName, PowerDuty, SuspendAccess } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { hostError } from "../libvirt/errors.ts";
import type { OpenLibvirt } from "../libvirt/open-libvirt.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  suspendMinutes: 720,
} as const;

export class SuspendControl implements PowerControl {
  readonly method = "suspend";
  readonly can: readonly PowerDuty[] = ["shut-down"];
  readonly host: HostName;
  readonly #access: SuspendAccess;
  readonly #openLibvirt: OpenLibvirt;

  constructor(host: HostName, access: SuspendAccess, openLibvirt: OpenLibvirt) {
    this.host = host;
    this.#access = access;
    this.#openLibvirt = openLibvirt;
  }

  async read(signal: AbortSignal): Promise<PowerReading> {
    signal.throwIfAborted();
    return { state: "unknown", why: "a suspended host cannot report its power state" };
  }

  async check(signal: AbortSignal): Promise<readonly CheckResult[]> {
    const to = this.#access.to ?? "memory";
    const about = { rule: "host-can-suspend", subject: this.host } as const;
    try {
      const xml = await this.#with(signal, async (connection) => {
        const answer = await connection.call("connectGetCapabilities", undefined, { signal });
        return answer.xml;
      });
      // <power_management> lists the supported modes (libvirt, formatcaps).
      if (xml.includes(to === "memory" ? "<suspend_mem/>" : "<suspend_disk/>"))
        return [{ ...about, severity: "pass", message: `${this.host} can be suspended to ${to}` }];
      const fix = "enable it in the firmware of the host, or choose another power control in the inventory";
      return [{ ...about, severity: "block", message: `${this.host} cannot be suspended to ${to}`, fix }];
    } catch (error) {
      signal.throwIfAborted();
      return [
        { ...about, severity: "unknown", message: hostError(this.host, "list its suspend modes", error).message },
      ];
    }
  }

  async powerOff(how: "shut-down" | "cut", signal: AbortSignal): Promise<void> {
    if (how === "cut") throw new TrunklineError("power.failed", `libvirt cannot cut the power of ${this.host}`);
    const { to = "memory", atMostMinutes = limits.suspendMinutes } = this.#access;
    await this.#with(signal, async (connection) => {
      const args = { target: suspendTarget[to], durationSeconds: BigInt(atMostMinutes * 60), flags: 0 };
      await connection.call("nodeSuspendForDuration", args, { signal });
    }).catch((cause: unknown) => {
      signal.throwIfAborted();
      const { code, message } = hostError(this.host, "sleep", cause);
      throw new TrunklineError(code === "host.failed" ? "power.failed" : "power.unreachable", message, { cause });
    });
  }

  async powerOn(): Promise<void> {
    throw new TrunklineError("power.failed", `libvirt cannot wake ${this.host}, because it is suspended with the host`);
  }

  /** Uses a separate connection, because it breaks when the host is suspended. */
  async #with<T>(signal: AbortSignal, work: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = await this.#openLibvirt(signal, sharedLimits.questionMs);
    try {
      return await work(connection);
    } finally {
      await connection.close();
    }
  }
}
