/**
 * Keeps the NICs of all VMs. Proxmox VE has one request for each VM's configuration and reports no changes. So a VM is
 * read when it appears, moves, starts or stops, and the others in turn.
 */
import { macText, parseVlan } from "@trunkline/fabric";
import { TrunklineError, defined } from "@trunkline/model";
import type { ManagedNic, ManagedVm } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { inParallel } from "../cycle.ts";
import { managerLimits } from "../limits.ts";
import { propertiesOf, vmConfig } from "./answers.ts";
import type { Resource } from "./answers.ts";
import { ApiError, explanationOf, isElsewhere, isNodeSilent, vmPath } from "./api.ts";
import type { ProxmoxApi } from "./api.ts";
import { vlanList } from "./node-network.ts";

export interface Guest extends Resource {
  readonly vmid: string;
  readonly node: string;
}

type Nics = Pick<ManagedVm, "nics" | "nicsUnknown">;

interface Entry {
  readonly guest: Guest;
  readonly readAtMs: number;
  readonly nics: Nics;
  readonly hasFailed?: true;
}

export const addsNics = /(?:^|\s)--?(?:netdev|nic|net)\b/;

export class VmConfigs {
  readonly #api: ProxmoxApi;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();

  constructor(api: ProxmoxApi, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  nicsOf({ vmid, node }: Guest): Nics {
    return this.#entries.get(vmid)?.nics ?? { nics: [], nicsUnknown: `${node} has not answered yet` };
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
    const { node, vmid } = guest;
    const known = this.#entries.get(vmid);
    try {
      // Without `current`, the answer has the values that apply after the next start.
      const config = await this.#api.get(`${vmPath(node, vmid)}/config`, vmConfig, signal, { current: 1 });
      this.#entries.set(vmid, { guest, readAtMs: this.#clock.nowMs(), nics: nicsIn(config) });
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      if (isNodeSilent(error)) silent.set(node, `${node} does not answer: ${explanationOf(error)}`);
      else if (error.code !== "manager.failed" || (error instanceof ApiError && error.status === 401)) throw error;
      // A VM that has just moved has the same NICs on its new node.
      const isKept = known !== undefined && (isNodeSilent(error) || isElsewhere(error));
      const nics = isKept ? known.nics : { nics: known?.nics.nics ?? [], nicsUnknown: explanationOf(error) };
      this.#entries.set(vmid, { guest, readAtMs: this.#clock.nowMs(), nics, hasFailed: true });
    }
  }
}

function nicsIn(config: Readonly<Record<string, unknown>>): Nics {
  const nics = Object.entries(config)
    .flatMap(([name, line]) => (/^net\d+$/.test(name) ? [nicOf(name, String(line))] : []))
    .sort((left, right) => Number(left.name.slice(3)) - Number(right.name.slice(3)));
  const { args } = config;
  return typeof args === "string" && addsNics.test(args)
    ? { nics, nicsUnknown: "its option args adds NICs" }
    : { nics };
}

function nicOf(name: string, line: string): ManagedNic {
  const fields = propertiesOf(line);
  const [network = "", tagText, trunksText] = ["bridge", "tag", "trunks"].map((key) => fields.get(key));
  const [tag, trunks] = [parseVlan(tagText), trunksText === undefined ? undefined : vlanList(trunksText)];
  const isUnread = (tagText !== undefined && tag === undefined) || (trunksText !== undefined && trunks === undefined);
  return defined({
    name,
    mac: macText(/(?:[\da-f]{2}:){5}[\da-f]{2}/i.exec(line)?.[0] ?? ""),
    network,
    tag,
    trunks,
    isConnected: !/^(?:1|on|yes|true)$/.test(fields.get("link_down") ?? ""),
    addresses: [],
    unknown: network === "" ? `${name} has no bridge` : isUnread ? `the VLANs of ${name} cannot be read` : undefined,
  });
}
