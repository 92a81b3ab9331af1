/** Descriptions of snapshots. libvirt refuses to migrate a VM that has them (qemuMigrationSrcIsAllowed). */
import { randomUUID } from "node:crypto";
import {
  descriptionDeleteFlags,
  domByUuid,
  parseSnapshot,
  remoteErrorCode,
  snapshotFlags,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import type { ReadSnapshot } from "@trunkline/ports";
import { remoteCodeOf } from "../errors.ts";
import { parentsFirst } from "./parents-first.ts";
import { namedPartsOf, renamedXml } from "../renamed-xml.ts";

/** Everything that libvirt reports only with VIR_DOMAIN_XML_SECURE: console passwords, and cookies of network disks. */
const secrets = /(?<=<graphics type='([^']*)'[^>]* passwd=')[^']*|(?<=<cookie name='([^']*)'>)[^<]*/g;
const mask = "*****";
/** VNC passwords have at most eight characters. */
const passwordLength = 8;

export async function snapshotsOf(
  connection: Connection,
  vm: VmId,
  signal: AbortSignal,
): Promise<readonly ReadSnapshot[]> {
  const dom = domByUuid(vm);
  const { snapshots } = await connection.call("domainListAllSnapshots", { dom, needResults: 1, flags: 0 }, { signal });
  if (snapshots.length === 0) return [];
  const [current, ...texts] = await Promise.all([
    currentOf(connection, vm, signal),
    ...snapshots.map(
      async (snapshot) =>
        await connection.call("domainSnapshotGetXmlDesc", { snapshot, flags: xmlFlags.secure }, { signal }),
    ),
  ]);
  const read = texts.map(({ xml }): ReadSnapshot => {
    const described = parseSnapshot(xml);
    return {
      ...described,
      uses: namedPartsOf(xml),
      isCurrent: described.name === current,
      xml: xml.replaceAll(secrets, mask),
      passwords: xml.match(secrets) ?? [],
    };
  });
  return parentsFirst(read);
}

async function currentOf(connection: Connection, vm: VmId, signal: AbortSignal): Promise<string | undefined> {
  try {
    return (await connection.call("domainSnapshotCurrent", { dom: domByUuid(vm), flags: 0 }, { signal })).snapshot.name;
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noDomainSnapshot) return undefined;
    throw error;
  }
}

export async function forgetSnapshots(
  connection: Connection,
  host: HostName,
  vm: VmId,
  names: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const all = { dom: domByUuid(vm), needResults: 1, flags: 0 };
  const { snapshots } = await connection.call("domainListAllSnapshots", all, { signal });
  const other = snapshots.find(({ name }) => !names.includes(name));
  if (other !== undefined)
    throw new TrunklineError("host.failed", `the VM on ${host} has a new snapshot, ${other.name}: try again`);
  // Children first, so that libvirt does not change the description of a child.
  for (const name of names.toReversed()) {
    const snapshot = snapshots.find((one) => one.name === name);
    if (snapshot !== undefined)
      await connection.call(
        "domainSnapshotDelete",
        { snapshot, flags: descriptionDeleteFlags.metadataOnly },
        { signal },
      );
  }
}

export async function restoreSnapshot(
  connection: Connection,
  vm: VmId,
  snapshot: ReadSnapshot,
  signal: AbortSignal,
): Promise<void> {
  const dom = domByUuid(vm);
  const passwords = snapshot.passwords ?? (await currentPasswords(connection, vm, snapshot.xml, signal));
  let at = -1;
  const unmasked = snapshot.xml.replaceAll(secrets, () => passwords[(at += 1)] ?? "");
  const xml = (snapshot.renames ?? []).reduce((text, renames) => renamedXml(text, renames), unmasked);
  const flags = snapshotFlags.redefine | (snapshot.isCurrent ? snapshotFlags.current : 0);
  await connection.call("domainSnapshotCreateXml", { dom, xml, flags }, { signal });
}

/** A console without a current password gets a random one, so that it is never open after a revert. */
async function currentPasswords(
  connection: Connection,
  vm: VmId,
  masked: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const wanted = [...masked.matchAll(secrets)];
  if (wanted.length === 0) return [];
  const args = { dom: domByUuid(vm), flags: xmlFlags.secure };
  const { xml } = await connection.call("domainGetXmlDesc", args, { signal });
  const current = [...xml.matchAll(secrets)];
  return wanted.map(([, console, cookie]) => {
    const found = current.find((one) => one[1] === console && one[2] === cookie);
    return found?.[0] ?? randomUUID().slice(0, passwordLength);
  });
}
