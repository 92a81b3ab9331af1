import { callCounted, domByUuid, parseDomain, remoteErrorCode, statsFlags, statsGroups } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { commandLine, messageOf, TrunklineError } from "@trunkline/model";
import type { GuestSigns, HostName, VmId } from "@trunkline/model";
import { remoteCodeOf } from "../errors.ts";
import { ioBytesOf } from "./guest-io.ts";

const agentS = 5;

export async function guestSignsOf(connection: Connection, vm: VmId, signal: AbortSignal): Promise<GuestSigns> {
  const [agent, ioBytes] = await Promise.all([agentOf(connection, vm, signal), askIo(connection, vm, signal)]);
  return { agent, ioBytes };
}

export async function isGuestFrozen(connection: Connection, vm: VmId, signal: AbortSignal): Promise<boolean> {
  const question = { dom: domByUuid(vm), command: '{"execute":"guest-fsfreeze-status"}', timeout: agentS, flags: 0 };
  try {
    const { result } = await connection.call("qemuDomainAgentCommand", question, { signal });
    return /"return"\s*:\s*"frozen"/.test(result ?? "");
  } catch (error) {
    // An agent that lacks or forbids this command cannot freeze the guest either.
    if (/unable to execute QEMU agent command/.test(messageOf(error))) return false;
    throw error;
  }
}

/** Refuses VMs that are configured to stop on a reboot, because a reset would stop them. */
export async function resetVm(connection: Connection, host: HostName, vm: VmId, signal: AbortSignal): Promise<void> {
  const dom = domByUuid(vm);
  const { xml } = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal });
  const { name, onReboot } = parseDomain(xml);
  if (onReboot !== "restart")
    throw new TrunklineError(
      "host.failed",
      `a reset would stop ${name} on ${host}, because its on_reboot is ${onReboot}`,
      {
        hint: `Set <on_reboot>restart</on_reboot> with: ${commandLine`virsh edit ${name}`}. Then stop and start the VM.`,
      },
    );
  await connection.call("domainReset", { dom, flags: 0 }, { signal });
}

async function agentOf(connection: Connection, vm: VmId, signal: AbortSignal): Promise<GuestSigns["agent"]> {
  const dom = domByUuid(vm);
  try {
    // Uses a ping with a timeout. libvirt's other agent calls can wait forever and block a libvirt thread.
    const ping = { command: '{"execute":"guest-ping"}', timeout: agentS };
    await connection.call("qemuDomainAgentCommand", { dom, ...ping, flags: 0 }, { signal });
    return "answers";
  } catch (error) {
    const code = remoteCodeOf(error);
    if (code === undefined) throw error;
    if (code !== remoteErrorCode.agentUnresponsive) return "absent";
  }
  // libvirt returns the same error if no agent is connected. In that case the channel is closed.
  const { xml } = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal });
  return parseDomain(xml).hasOpenAgent ? "silent" : "absent";
}

/** The statistics group `block` would freeze the guest while its storage stalls. */
async function askIo(connection: Connection, vm: VmId, signal: AbortSignal): Promise<number | undefined> {
  const dom = domByUuid(vm);
  const args = { doms: [dom], stats: statsGroups.interface, flags: statsFlags.noWait };
  const { records } = await connection.call("connectGetAllDomainStats", args, { signal });
  try {
    // An empty path stands for the sum of all disks.
    const disks = await callCounted(connection, "domainBlockStatsFlags", { dom, path: "", flags: 0 }, { signal });
    return ioBytesOf([...(records[0]?.params ?? []), ...disks.params]);
  } catch (error) {
    // libvirt refuses the call during some long jobs.
    if (remoteCodeOf(error) === undefined) throw error;
    return undefined;
  }
}
