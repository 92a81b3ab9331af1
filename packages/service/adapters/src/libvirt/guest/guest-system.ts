import { domByUuid, parseDomain, remoteErrorCode, stringParam } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { VmId } from "@trunkline/model";
import { remoteCodeOf } from "../errors.ts";

/** VIR_DOMAIN_GUEST_INFO_OS. */
const osInfo = 2;

export async function guestSystemOf(
  connection: Connection,
  vm: VmId,
  signal: AbortSignal,
): Promise<string | undefined> {
  const dom = domByUuid(vm);
  try {
    const { params } = await connection.call("domainGetGuestInfo", { dom, types: osInfo, flags: 0 }, { signal });
    const name = stringParam(params, "os.pretty-name") ?? stringParam(params, "os.name");
    if (name !== undefined) return name;
  } catch (error) {
    if (remoteCodeOf(error) === undefined || remoteCodeOf(error) === remoteErrorCode.noDomain) throw error;
  }
  const { xml } = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal });
  return madeFor(parseDomain(xml).metadata ?? "");
}

/** virt-install and virt-manager store the system as `http://debian.org/debian/12` (libosinfo.org). */
function madeFor(metadata: string): string | undefined {
  const [, name, version] = /\sid="https?:\/\/[^/"]+\/([^/"]+)\/([^/"]+)"/.exec(metadata) ?? [];
  return name === undefined ? undefined : `${name} ${version ?? ""}`.trim();
}
