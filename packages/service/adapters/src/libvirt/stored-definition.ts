/** Reads the definition for the VM's next start, which `virsh … --config` changes. */
import {
  attribute,
  domByUuid,
  domainSettings,
  find,
  listDomainsFlags,
  parseDomain,
  parseXml,
  readReferences,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection, DomainDescription, XmlElement } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import type { StoredDefinition } from "@trunkline/ports";
import { describe } from "./description.ts";
import { variablesPathOf } from "./variables-path.ts";

export async function storedDefinitionOf(
  connection: Connection,
  vm: VmId,
  signal: AbortSignal,
): Promise<StoredDefinition> {
  const dom = domByUuid(vm);
  const ask = async (flags: number): Promise<string> =>
    (await connection.call("domainGetXmlDesc", { dom, flags }, { signal })).xml;
  const [{ autostart }, plain, secret, { result }, snapshots] = await Promise.all([
    connection.call("domainGetAutostart", { dom }, { signal }),
    ask(xmlFlags.inactive),
    // Only the secure XML shows whether a console has a password. libvirt's access rules can deny this call.
    ask(xmlFlags.inactive | xmlFlags.secure).catch(() => undefined),
    connection.call("domainHasManagedSaveImage", { dom, flags: 0 }, { signal }),
    connection.call("domainListAllSnapshots", { dom, needResults: 0, flags: 0 }, { signal }),
  ]);
  const document = parseXml(plain);
  const domain = parseDomain(document);
  return {
    isAutostarted: autostart === 1,
    description: describe(domain, readReferences(document), {
      snapshotCount: snapshots.ret,
      job: "none",
      memoryInUseBytes: undefined,
      ramBlockBytes: undefined,
    }),
    ...(result === 1 ? { hasSavedMemory: true } : {}),
    settings: domainSettings(plain),
    xml: secret?.replaceAll(consolePassword, "$1'*****'"),
    uefiVariables: domain.nvram ?? (await unnamedVariables(domain, async () => await ask(0))),
    ...(domain.tpm?.backend === "emulator" ? { tpmState: tpmPathOf(document, vm) } : {}),
  };
}

/** Without a source, libvirt uses its folder for system VMs (qemu_conf.c, swtpmStorageDir). */
const tpmPathOf = (domain: XmlElement, vm: VmId): string =>
  attribute(find(domain, "devices", "tpm", "backend", "source"), "path") ?? `/var/lib/libvirt/swtpm/${vm}`;

export async function autostartedVms(connection: Connection, signal: AbortSignal): Promise<ReadonlySet<VmId>> {
  const question = { needResults: 1, flags: listDomainsFlags.autostart };
  const { domains } = await connection.call("connectListAllDomains", question, { signal });
  return new Set(domains.map(({ uuid }) => vmId(uuid)));
}

/** A running VM shows which firmware and file libvirt has really chosen. */
async function unnamedVariables(
  domain: DomainDescription,
  currentXml: () => Promise<string>,
): Promise<string | undefined> {
  const expected = variablesPathOf(domain);
  if (expected === undefined) return undefined;
  const current = parseDomain(await currentXml());
  return current.loader?.type === "rom" ? undefined : (current.nvram ?? expected);
}

const consolePassword = /(<graphics [^>]*passwd=)'[^']*'/g;
