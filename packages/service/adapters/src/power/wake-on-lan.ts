/**
 * Wakes a host by a "magic packet" (AMD, "Magic Packet Technology", 20213): six times ff, then sixteen times the MAC
 * address. The host sends no reply, so the requirements are checked while the host is on.
 */
import { createSocket } from "node:dgram";
import type { Socket } from "node:dgram";
import { networkInterfaces } from "node:os";
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import type { CheckResult, HostName, PowerDuty, WakeOnLanAccess } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { sharedLimits } from "@trunkline/ports";
import { inSystemPath } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { systemClock } from "../system/system-clock.ts";

const limits = {
  /** Number of packets, because single packets can be lost, and the pause between them. */
  wakePackets: 5,
  wakePauseMs: 200,
} as const;

export class WakeOnLanControl implements PowerControl {
  readonly method = "wake-on-lan";
  readonly can: readonly PowerDuty[] = ["wake"];
  readonly host: HostName;
  readonly #access: WakeOnLanAccess;
  readonly #shell: HostShell | undefined;

  constructor(host: HostName, access: WakeOnLanAccess, shell: HostShell | undefined) {
    this.host = host;
    this.#access = access;
    this.#shell = shell;
  }

  async read(signal: AbortSignal): Promise<PowerReading> {
    signal.throwIfAborted();
    return { state: "unknown", why: "Wake-on-LAN cannot report the power state" };
  }

  async check(signal: AbortSignal): Promise<readonly CheckResult[]> {
    return [this.#checkReach(), await this.#checkCard(signal)];
  }

  async powerOff(): Promise<void> {
    throw new TrunklineError("power.failed", `Wake-on-LAN cannot turn ${this.host} off`);
  }

  async powerOn(signal: AbortSignal): Promise<void> {
    const { broadcast, port = 9 } = this.#access;
    const packet = magicPacket(this.#access.mac);
    const socket = createSocket("udp4");
    try {
      await new Promise<void>((resolve, reject) => {
        socket.once("error", reject);
        socket.bind(() => resolve());
      });
      socket.setBroadcast(true);
      for (let sent = 0; sent < limits.wakePackets; sent += 1) {
        if (sent > 0) await systemClock.sleep(limits.wakePauseMs, signal);
        await send(socket, packet, port, broadcast);
      }
    } catch (cause) {
      signal.throwIfAborted();
      throw new TrunklineError(
        "power.unreachable",
        `the wake-up packet for ${this.host} could not be sent to ${broadcast}: ${messageOf(cause)}`,
        { cause },
      );
    } finally {
      socket.close();
    }
  }

  /** Routers drop directed broadcasts by default (RFC 2644). */
  #checkReach(): CheckResult {
    const { broadcast } = this.#access;
    const about = { rule: "wake-packet-arrives", subject: this.host } as const;
    const isNear = Object.values(networkInterfaces())
      .flat()
      .some((own) => own?.family === "IPv4" && broadcastOf(own.address, own.netmask) === broadcast);
    if (isNear) return { ...about, severity: "pass", message: `${broadcast} is in a network of this machine` };
    return {
      ...about,
      severity: "warn",
      message: `${broadcast} does not belong to a network of this machine, and routers usually drop Wake-on-LAN packets`,
      fix: "run the controller in that network, or let the router forward directed broadcasts from this machine",
    };
  }

  async #checkCard(signal: AbortSignal): Promise<CheckResult> {
    const about = { rule: "wake-on-lan-enabled", subject: this.host } as const;
    const mac = this.#access.mac.toLowerCase();
    if (this.#shell === undefined)
      return {
        ...about,
        severity: "unknown",
        message: `the network card of ${this.host} could not be checked, because the inventory has no shell for the host`,
      };
    const ask = async (command: readonly string[]): Promise<string> =>
      (await this.#shell?.run(command, { timeoutMs: sharedLimits.shellMs, signal }))?.stdout ?? "";
    try {
      const card = cardOf(await ask(["ip", "-o", "link"]), mac);
      if (card === undefined) {
        const fix = "correct mac in the inventory; list the addresses with ip link on the host";
        return {
          ...about,
          severity: "block",
          message: `${this.host} has no network card with the address ${mac}`,
          fix,
        };
      }
      const mode = /^\s*Wake-on:\s*(\S+)/m.exec(await ask(inSystemPath(["ethtool", card])))?.[1];
      if (mode === undefined)
        return {
          ...about,
          severity: "unknown",
          message: `ethtool does not report whether ${card} supports Wake-on-LAN on ${this.host}`,
        };
      if (mode.includes("g"))
        return { ...about, severity: "pass", message: `Wake-on-LAN is enabled on ${card} of ${this.host}` };
      const fix = `run ${commandLine`ethtool -s ${card} wol g`} on the host, and make the setting permanent`;
      return {
        ...about,
        severity: "block",
        message: `Wake-on-LAN is disabled on ${card} of ${this.host} (mode ${mode})`,
        fix,
      };
    } catch (error) {
      signal.throwIfAborted();
      return { ...about, severity: "unknown", message: messageOf(error) };
    }
  }
}

function magicPacket(mac: string): Buffer {
  const address = Buffer.from(mac.replaceAll(":", ""), "hex");
  return Buffer.concat([Buffer.alloc(6, 0xff), ...Array.from({ length: 16 }, () => address)]);
}

/** Format: `2: eno1: <BROADCAST,…> … link/ether 52:54:00:12:34:56 brd …` (ip-link(8)). */
const cardOf = (links: string, mac: string): string | undefined =>
  links
    .split("\n")
    .filter((line) => line.toLowerCase().includes(`link/ether ${mac}`))
    .map((line) => /^\d+:\s+([^:@\s]+)/.exec(line)?.[1])
    .find((name) => name !== undefined);

function broadcastOf(address: string, netmask: string): string {
  const mask = netmask.split(".").map(Number);
  return address
    .split(".")
    .map((part, index) => Number(part) | (255 - (mask[index] ?? 255)))
    .join(".");
}

async function send(socket: Socket, packet: Buffer, port: number, address: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    socket.send(packet, port, address, (error) => (error === null ? resolve() : reject(error)));
  });
}
