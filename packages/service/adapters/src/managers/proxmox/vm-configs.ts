/**
 * Keeps the devices of all guests. Proxmox VE has one request for each VM's configuration and reports no changes. So a VM is
 * read when it appears, moves, starts or stops, and the others in turn.
 */
import { TrunklineError } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { inParallel } from "../cycle.ts";
import { managerLimits } from "../limits.ts";
import { vmConfig } from "./answers.ts";
import type { Resource } from "./answers.ts";
import { ApiError, explanationOf, isElsewhere, isNodeSilent, nodePath } from "./api.ts";
import type { ProxmoxApi } from "./api.ts";
import { devicesIn } from "./guest-config.ts";
import type { GuestDevices } from "./guest-config.ts";

export interface Guest extends Resource {
  readonly vmid: string;
  readonly node: string;
}

interface Entry {
  readonly guest: Guest;
  readonly readAtMs: number;
  readonly devices: GuestDevices;
  readonly hasFailed?: true;
}

export class VmConfigs {
  readonly #api: ProxmoxApi;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();

  constructor(api: ProxmoxApi, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  devicesOf({ vmid, node }: Guest): GuestDevices {
    return this.#entries.get(vmid)?.devices ?? { nics: [], nicsUnknown: `${node} has not answered yet` };
  }

  /** @param silent why nodes are not asked. Nodes that stop answering are added. */
  async update(
    guests: readonly Guest[],
    fresh: readonly string[],
    silent: Map<string, string>,
    signal: AbortSignal,
  ): Promise<void> {
    const listed = new Set(guests.map(({ vmid }) => vmid));
    for (const vmid of this.#entries.keys()) if (!listed.has(vmid)) this.#entries.delete(vmid);
    const reachable = guests.filter(({ node }) => !silent.has(node));
    const wanted = new Set(fresh);
    const changed = new Set(reachable.filter((guest) => wanted.has(guest.vmid) || this.#hasChanged(guest)));
    const ageMs = ({ vmid }: Guest): number => this.#entries.get(vmid)?.readAtMs ?? 0;
    const dueMs = this.#clock.nowMs() - managerLimits.configAgeMs;
    const old = reachable
      .filter((guest) => !changed.has(guest) && ageMs(guest) <= dueMs)
      .sort((left, right) => ageMs(left) - ageMs(right))
      .slice(0, managerLimits.configsPerCycle);
    await inParallel([...changed, ...old], async (guest) => {
      if (!silent.has(guest.node)) await this.#read(guest, silent, signal);
    });
  }

  #hasChanged({ vmid, node, name, status, uptime = 0 }: Guest): boolean {
    const entry = this.#entries.get(vmid);
    if (entry === undefined || entry.hasFailed === true) return true;
    const { guest } = entry;
    return guest.node !== node || guest.name !== name || guest.status !== status || uptime < (guest.uptime ?? 0);
  }

  async #read(guest: Guest, silent: Map<string, string>, signal: AbortSignal): Promise<void> {
    const { node, vmid, type } = guest;
    const known = this.#entries.get(vmid);
    try {
      // Without `current`, the answer has the values that apply after the next start.
      const config = await this.#api.get(
        `${nodePath(node)}/${type}/${encodeURIComponent(vmid)}/config`,
        vmConfig,
        signal,
        { current: 1 },
      );
      this.#entries.set(vmid, { guest, readAtMs: this.#clock.nowMs(), devices: devicesIn(config, type === "lxc") });
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      if (isNodeSilent(error)) silent.set(node, `${node} does not answer: ${explanationOf(error)}`);
      else if (error.code !== "manager.failed" || (error instanceof ApiError && error.status === 401)) throw error;
      // A VM that has just moved has the same NICs on its new node.
      const isKept = known !== undefined && (isNodeSilent(error) || isElsewhere(error));
      const devices = isKept ? known.devices : { nics: [], ...known?.devices, nicsUnknown: explanationOf(error) };
      this.#entries.set(vmid, { guest, readAtMs: this.#clock.nowMs(), devices, hasFailed: true });
    }
  }
}
