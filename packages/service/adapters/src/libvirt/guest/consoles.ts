/**
 * Opens VM consoles. The serial port uses libvirt. The VNC screen uses the host's ssh connection or shell, or a direct
 * connection if the screen listens on a network address.
 */
import { connect as connectSocket } from "node:net";
import type { Duplex } from "node:stream";
import { domByUuid, parseDomain, parseLibvirtUri, xmlFlags } from "@trunkline/libvirt";
import type { Connection, DomainGraphics } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { ConsoleKind, InventoryHost, VmId } from "@trunkline/model";
import type { VmConsoleLine } from "@trunkline/ports";
import type { SshConnection } from "../../ssh/ssh-connection.ts";
import { wordsBehind } from "../../system/command-prefix.ts";
import { consoleLine, programStream } from "../../system/console-line.ts";
import type { OpenLibvirt } from "../open-libvirt.ts";
import { sharedLimits } from "@trunkline/ports";

export interface ConsoleHost {
  readonly host: InventoryHost;
  readonly ssh: SshConnection | undefined;
  readonly openLibvirt: OpenLibvirt;
}

/**
 * Uses a separate connection, so that a console's output delays no other call. @returns undefined if the VM has no such
 * console.
 */
export async function openConsole(
  way: ConsoleHost,
  vm: VmId,
  kind: ConsoleKind,
  signal: AbortSignal,
): Promise<VmConsoleLine | undefined> {
  const connection = await way.openLibvirt(signal, sharedLimits.questionMs);
  let isKept = false;
  try {
    const { xml } = await connection.call(
      "domainGetXmlDesc",
      { dom: domByUuid(vm), flags: xmlFlags.secure },
      { signal },
    );
    const domain = parseDomain(xml);
    if (kind === "vnc") {
      const screen = domain.graphics.find((graphics) => graphics.kind === "vnc");
      return screen === undefined ? undefined : consoleLine(await screenStream(way, screen, signal));
    }
    if (!domain.characterDevices.some(({ role }) => role === "serial" || role === "console")) return undefined;
    isKept = true;
    return await serialLine(connection, vm, signal);
  } finally {
    if (!isKept) await connection.close();
  }
}

async function serialLine(connection: Connection, vm: VmId, signal: AbortSignal): Promise<VmConsoleLine> {
  try {
    const args = { dom: domByUuid(vm), device: null, flags: 0 };
    const stream = await connection.openStream("domainOpenConsole", args, { signal });
    return consoleLine(stream, () => void connection.close());
  } catch (error) {
    await connection.close();
    throw error;
  }
}

async function screenStream(
  { host, ssh }: ConsoleHost,
  { listen = "127.0.0.1", port, socket }: DomainGraphics,
  signal: AbortSignal,
): Promise<Duplex> {
  if (socket === undefined && (port === undefined || port <= 0))
    throw new TrunklineError("host.failed", `${host.name} has no open port for the graphical console of the VM`);
  const address = isEvery(listen) ? "127.0.0.1" : listen;
  if (host.shell !== undefined)
    return programStream(
      wordsBehind(host.shell, socket === undefined ? ["nc", address, String(port)] : ["nc", "-U", socket]),
    );
  if (ssh !== undefined) {
    await ssh.open(signal);
    if (socket !== undefined) return programStream(wordsBehind(ssh.prefix, ["nc", "-U", socket]));
    return programStream(ssh.leadingTo(address, port ?? 0));
  }
  const { transport, host: name } = parseLibvirtUri(host.uri);
  if (transport === "unix")
    return await dialled(socket === undefined ? { host: address, port: port ?? 0 } : { path: socket }, signal);
  if (socket !== undefined || isOwn(listen))
    throw new TrunklineError(
      "host.failed",
      `the graphical console of the VM can only be reached from ${host.name} itself`,
      {
        hint: `Reach ${host.name} by ssh (qemu+ssh://…), or let consoles listen on the management address: set vnc_listen in /etc/libvirt/qemu.conf`,
      },
    );
  return await dialled({ host: isEvery(listen) ? name : listen, port: port ?? 0 }, signal);
}

async function dialled(
  target: { readonly path: string } | { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<Duplex> {
  const stream = connectSocket(target);
  await new Promise<void>((resolve, reject) => {
    const onAbort = (): void => {
      stream.destroy();
      reject(signal.reason as Error);
    };
    signal.addEventListener("abort", onAbort, { once: true });
    stream.once("connect", () => {
      signal.removeEventListener("abort", onAbort);
      stream.off("error", reject);
      resolve();
    });
    stream.once("error", reject);
  });
  return stream;
}

const isEvery = (address: string): boolean => address === "0.0.0.0" || address === "::";
const isOwn = (address: string): boolean => address === "::1" || address === "localhost" || address.startsWith("127.");
