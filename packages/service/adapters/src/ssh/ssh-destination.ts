/**
 * Derives the ssh destination from a libvirt URI. User, port and key come from the URI, everything else from ssh's
 * configuration.
 */
import { parseLibvirtUri, sshLoginOptions } from "@trunkline/libvirt";

export interface SshDestination {
  readonly host: string;
  readonly text: string;
  readonly options: readonly string[];
}

/** @returns undefined for other transports, and for URIs with a custom program, whose options are unknown. */
export function sshDestinationOf(uriText: string): SshDestination | undefined {
  const uri = parseLibvirtUri(uriText);
  if (uri.transport !== "ssh" || uri.command !== undefined) return undefined;
  return {
    host: uri.host,
    text: uri.user === undefined ? uri.host : `${uri.user}@${uri.host}`,
    options: sshLoginOptions(uri),
  };
}
