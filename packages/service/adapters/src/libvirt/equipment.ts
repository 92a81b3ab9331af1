/**
 * Reads the host resources that a VM requires, as listed by `virsh domcapabilities`, `capabilities`, `freepages --all`,
 * `secret-list` and `nwfilter-list`. Only resources used by the VM are queried.
 */
import {
  attribute,
  find,
  listDomainsFlags,
  parseCapabilities,
  parseDomain,
  parseDomainCapabilities,
  parseXml,
  remoteErrorCode,
} from "@trunkline/libvirt";
import type { Connection, NumaCell } from "@trunkline/libvirt";
import { messageOf } from "@trunkline/model";
import type { HostEquipment, HostNumaNode, VmDescription } from "@trunkline/model";
import { eachOf } from "./each-of.ts";
import { remoteCodeOf } from "./errors.ts";
import { readFilters } from "./network-filters.ts";

export async function equipmentFor(
  connection: Connection,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<HostEquipment> {
  const { needs } = vm;
  const isTied = (needs?.hostCpus.length ?? 0) > 0 || (needs?.hostNumaNodes.length ?? 0) > 0;
  const filterNames = needs?.references?.flatMap(({ kind, value }) => (kind === "network-filter" ? [value] : [])) ?? [];
  const nothing: Partial<HostEquipment> = {};
  const [tpmBackends, topology, secrets, filters, security, pins, counter] = await Promise.all([
    needs?.tpmBackend === undefined ? [] : tpmBackendsFor(connection, vm, signal),
    isTied || needs?.hugePageKiB !== undefined ? topologyOf(connection, signal) : {},
    needs === undefined || needs.secrets.length === 0 ? nothing : orWhy("secrets", secretsOf(connection, signal)),
    filterNames.length > 0 ? orWhy("networkFilters", readFilters(connection, filterNames, signal)) : nothing,
    needs?.securityLabels === undefined ? nothing : securityModelsOf(connection, signal),
    needs?.dedicatedCpus === undefined ? nothing : pinnedVmsOf(connection, vm, signal),
    needs?.tscHz === undefined ? nothing : counterOf(connection, signal),
  ]);
  const unanswered = { ...secrets.unanswered, ...filters.unanswered };
  return {
    tpmBackends,
    ...topology,
    ...secrets,
    ...filters,
    ...security,
    ...pins,
    ...counter,
    ...(Object.keys(unanswered).length === 0 ? {} : { unanswered }),
  };
}

async function tpmBackendsFor(
  connection: Connection,
  { emulator, arch, machine, accelerator }: VmDescription,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const args = { emulator: emulator === "" ? null : emulator, arch, machine, virtType: accelerator, flags: 0 };
  const { xml } = await connection.call("connectGetDomainCapabilities", args, { signal });
  return parseDomainCapabilities(xml).tpmBackends;
}

async function securityModelsOf(connection: Connection, signal: AbortSignal): Promise<Partial<HostEquipment>> {
  const { xml } = await connection.call("connectGetCapabilities", undefined, { signal });
  return { securityModels: parseCapabilities(xml).securityModels };
}

/** Asks only running VMs, because libvirt may not describe a VM that is arriving. */
async function pinnedVmsOf(
  connection: Connection,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<Partial<HostEquipment>> {
  const args = { needResults: 1, flags: listDomainsFlags.running };
  const { domains } = await connection.call("connectListAllDomains", args, { signal });
  const pinnedVms = await eachOf(
    domains.filter(({ uuid }) => uuid !== vm.id),
    async (dom) => {
      const found = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal }).catch((error: unknown) => {
        if (remoteCodeOf(error) === remoteErrorCode.noDomain) return undefined;
        throw error;
      });
      const cpus = found?.xml.includes("<vcpupin") === true ? (parseDomain(found.xml).needs.dedicatedCpus ?? []) : [];
      return cpus.some((cpu) => vm.needs?.dedicatedCpus?.includes(cpu) === true) ? [dom.name] : [];
    },
  );
  return { pinnedVms };
}

async function counterOf(connection: Connection, signal: AbortSignal): Promise<Partial<HostEquipment>> {
  const { xml } = await connection.call("connectGetCapabilities", undefined, { signal });
  const counter = find(parseXml(xml), "host", "cpu", "counter");
  return attribute(counter, "scaling") === "no" ? { fixedTscHz: Number(attribute(counter, "frequency")) } : {};
}

async function topologyOf(
  connection: Connection,
  signal: AbortSignal,
): Promise<Required<Pick<HostEquipment, "cpus" | "numaNodes">>> {
  const { xml } = await connection.call("connectGetCapabilities", undefined, { signal });
  const { numaCells } = parseCapabilities(xml);
  return {
    // NUMA cells list only processors that are online.
    cpus: numaCells.flatMap(({ cpus }) => cpus),
    numaNodes: await Promise.all(numaCells.map(async (cell) => await freePagesOf(connection, cell, signal))),
  };
}

export async function freePagesOf(
  connection: Connection,
  { id, pageSizesKiB }: Pick<NumaCell, "id" | "pageSizesKiB">,
  signal: AbortSignal,
): Promise<HostNumaNode> {
  if (pageSizesKiB.length === 0) return { id, freePages: [] };
  const args = { pageSizesKiB: [...pageSizesKiB], startCell: id, cellCount: 1, flags: 0 };
  const { counts } = await connection.call("nodeGetFreePages", args, { signal });
  return { id, freePages: pageSizesKiB.map((sizeKiB, at) => ({ sizeKiB, count: Number(counts[at] ?? 0) })) };
}

type Part = "secrets" | "networkFilters";

/**
 * Returns the error as a reason if a host has no driver for secrets or filters, so that the other answers remain
 * usable.
 */
async function orWhy(part: Part, answer: Promise<Partial<HostEquipment>>): Promise<Partial<HostEquipment>> {
  try {
    return await answer;
  } catch (error) {
    if (remoteCodeOf(error) === undefined) throw error;
    return { unanswered: { [part]: messageOf(error) } };
  }
}

/** Reads names and types only, never the value of a secret. */
async function secretsOf(connection: Connection, signal: AbortSignal): Promise<Pick<HostEquipment, "secrets">> {
  const { secrets } = await connection.call("connectListAllSecrets", { needResults: 1, flags: 0 }, { signal });
  return {
    secrets: secrets.map(({ uuid, usage, usageType }) => {
      const type = secretTypes[usageType];
      return { uuid, usage, type };
    }),
  };
}

/** Order of virSecretUsageType (libvirt-secret.h). */
const secretTypes: readonly (string | undefined)[] = [undefined, "volume", "ceph", "iscsi", "tls", "vtpm"];
