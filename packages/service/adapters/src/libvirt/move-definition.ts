/**
 * Moves the definition of a stopped VM to another host by libvirt's offline migration. This is the live migration
 * protocol without Perform (virDomainMigrateVersion3Full). The source removes its definition in the last call, after
 * the target has stored the VM.
 */
import { domByUuid, migrateFlags, typedParam } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { DefinitionMove } from "@trunkline/ports";
import { powerOf } from "./domain-state.ts";
import { hostError } from "./errors.ts";
import { libvirtLimits } from "./limits.ts";
import { renamedXml } from "./renamed-xml.ts";

export interface DefinitionEnd {
  readonly host: HostName;
  readonly connection: Connection;
}

const flags = migrateFlags.offline | migrateFlags.persistDest | migrateFlags.undefineSource;
/** Protects the VM on the source from changes between Begin and Confirm. libvirt requires this flag for Confirm. */
const sourceFlags = flags | migrateFlags.changeProtection;
const noCookie = new Uint8Array(0);

/** @throws host.failed or host.unreachable. The message says if the definition may be on both hosts. */
export async function moveDefinition(
  source: DefinitionEnd,
  target: DefinitionEnd,
  vm: DefinitionMove,
  signal: AbortSignal,
): Promise<void> {
  const dom = domByUuid(vm.id);
  const options = { signal, timeoutMs: libvirtLimits.phaseCallMs };
  const params = [typedParam.string("destination_name", vm.name)];
  const begun = await on(source, `send the definition of ${vm.name}`, async ({ connection }) => {
    return await connection.call("domainMigrateBegin3Params", { dom, params: [], flags: sourceFlags }, options);
  });
  const confirm = async (cookie: Uint8Array, cancelled: 0 | 1): Promise<void> => {
    await source.connection.call(
      "domainMigrateConfirm3Params",
      { dom, params, cookie, flags: sourceFlags, cancelled },
      options,
    );
  };
  // Must be empty: with its own cookie, the target would act as the source.
  const finish = async (cancelled: 0 | 1): Promise<{ readonly cookie: Uint8Array }> =>
    await target.connection.call("domainMigrateFinish3Params", { params, cookie: noCookie, flags, cancelled }, options);
  const send = async (): Promise<{ readonly cookie: Uint8Array }> => {
    // Begin holds a job, so the VM cannot start after this question.
    await on(source, `report the state of ${vm.name}`, async ({ connection }) => {
      const { state } = await connection.call("domainGetState", { dom, flags: 0 }, options);
      if (powerOf(state) !== "shutoff")
        throw new TrunklineError("host.failed", `${vm.name} was started on ${source.host} in the meantime`);
    });
    await vm.beforeCommit?.();
    return await on(target, `receive the definition of ${vm.name}`, async ({ connection }) => {
      const given = [...params, typedParam.string("destination_xml", renamedXml(begun.xml, vm.renames))];
      await connection.call("domainMigratePrepare3Params", { params: given, cookie: begun.cookie, flags }, options);
      return await finish(0).catch(async (error: unknown) => {
        await finish(1).catch(() => undefined);
        throw error;
      });
    });
  };
  const finished = await send().catch(async (error: unknown) => {
    await confirm(noCookie, 1).catch(() => undefined);
    throw error;
  });
  try {
    await on(source, `remove the definition of ${vm.name}`, async () => {
      await confirm(finished.cookie, 0);
    });
  } catch (cause) {
    // If the reply is lost, the source's state is unknown. So the hint must not suggest a command that removes a
    // definition.
    const hint = `Before you change anything, find out where the VM is defined: trunkline vm list. The VM can be started on ${target.host}.`;
    throw new TrunklineError(
      "host.failed",
      `${vm.name} was not started: its definition is on ${target.host} now, and may still be on ${source.host}`,
      { cause, hint },
    );
  }
}

async function on<T>(end: DefinitionEnd, doing: string, work: (end: DefinitionEnd) => Promise<T>): Promise<T> {
  try {
    return await work(end);
  } catch (error) {
    throw hostError(end.host, doing, error);
  }
}
