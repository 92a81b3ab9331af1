import { attribute, domByUuid, domainState, find, parseDomain, parseXml, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection, Dom } from "@trunkline/libvirt";
import type { VmId } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

const limits = {
  /** Timeout of the guest agent. libvirt's own call for the time has none. */
  agentS: 3,
  /** A smaller lag may be the difference between the clocks of guest and controller. */
  lagMs: 2_000,
} as const;

/** Continues a paused guest, or wakes a sleeping one, for which libvirt has a separate call. */
export async function resumeVm(connection: Connection, vm: VmId, signal: AbortSignal): Promise<void> {
  const dom = domByUuid(vm);
  try {
    await connection.call("domainResume", { dom }, { signal });
  } catch (error) {
    if (remoteCodeOf(error) !== remoteErrorCode.operationInvalid) throw error;
    const { state } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
    if (state !== domainState.pmsuspended) throw error;
    await connection.call("domainPmWakeup", { dom, flags: 0 }, { signal });
  }
  // The guest runs, whether or not its agent can set the clock.
  await catchUp(connection, dom, signal).catch(() => undefined);
}

/** Sets the clock that stood still during the pause, unless the definition gives the guest a time of its own. */
export async function catchUp(connection: Connection, dom: Dom, signal: AbortSignal): Promise<void> {
  const domain = parseXml((await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal })).xml);
  const offset = attribute(find(domain, "clock"), "offset");
  if (!parseDomain(domain).hasOpenAgent || offset === "variable" || offset === "absolute") return;
  const ask = async (request: object): Promise<unknown> => {
    const args = { dom, command: JSON.stringify(request), timeout: limits.agentS, flags: 0 };
    const { result } = await connection.call("qemuDomainAgentCommand", args, { signal });
    return (JSON.parse(result ?? "{}") as { readonly return?: unknown }).return;
  };
  const guestMs = Number(await ask({ execute: "guest-get-time" })) / 1e6;
  if (Date.now() - guestMs > limits.lagMs)
    await ask({ execute: "guest-set-time", arguments: { time: Date.now() * 1e6 } });
}
