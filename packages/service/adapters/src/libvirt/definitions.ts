import { domByUuid, undefineFlags } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError, isOlder } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import { storedDefinitionOf } from "./stored-definition.ts";
import { versionOf } from "./version.ts";

export async function defineVm(connection: Connection, xml: string, signal: AbortSignal): Promise<void> {
  await connection.call("domainDefineXmlFlags", { xml, flags: 0 }, { signal });
}

/**
 * Keeps UEFI variables and TPM state. libvirt refuses if the VM has saved memory or snapshots, because both would be
 * deleted.
 */
export async function undefineVm(connection: Connection, host: HostName, vm: VmId, signal: AbortSignal): Promise<void> {
  const { version } = await connection.call("connectGetLibVersion", undefined, { signal });
  const knowsKeepTpm = !isOlder(versionOf(version), firstToKeepTpm);
  if (!knowsKeepTpm && (await storedDefinitionOf(connection, vm, signal)).tpmState !== undefined)
    throw new TrunklineError(
      "host.failed",
      `the definition was not removed, because ${host} would also delete the TPM state of the VM`,
      {
        details: { host },
      },
    );
  const flags = undefineFlags.keepNvram | (knowsKeepTpm ? undefineFlags.keepTpm : 0);
  await connection.call("domainUndefineFlags", { dom: domByUuid(vm), flags }, { signal });
}

/** First version with VIR_DOMAIN_UNDEFINE_KEEP_TPM (libvirt, libvirt-domain.h). */
const firstToKeepTpm = { major: 8, minor: 9, patch: 0 } as const;
