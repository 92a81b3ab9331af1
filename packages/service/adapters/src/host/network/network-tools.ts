/** Finds the programs that manage the firewall and the network devices of a host, with one command. */
import { known, unknown } from "@trunkline/migration";
import type { Firewalld, Known, NetworkTools } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import { unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { rootFunction } from "../../shell/privileges.ts";
import { incomplete, sectionsOf } from "../../shell/sections.ts";

const script = [
  `PATH="$PATH:/usr/sbin:/sbin"; export LC_ALL=C; ${rootFunction};`,
  'ask() { command -v "$1" >/dev/null && { text=$("$@") || text=$(root "$@"); } && echo "$text"; };',
  'echo "== firewalld"; ask firewall-cmd --get-default-zone && ask firewall-cmd --get-active-zones;',
  'command -v ufw >/dev/null && grep -qs "^ENABLED=yes" /etc/ufw/ufw.conf && echo "== ufw";',
  'echo "== profiles"; ask nmcli -g DEVICE,UUID,FILENAME connection show --active;',
  'echo "== netplan"; ls /run/systemd/network;',
  'echo "== addresses"; ip -o address show; echo "== end"',
].join(" ");

export const readNetworkTools = async (shell: HostShell, signal: AbortSignal): Promise<Known<NetworkTools>> =>
  await unknownOnError(async () => {
    const options = { timeoutMs: sharedLimits.questionMs, signal };
    const sections = sectionsOf((await shell.run(["sh", "-c", script, "trunkline-tools"], options)).stdout);
    if (!sections.has("end")) return unknown(incomplete);
    const pairsIn = (section: string, pattern: RegExp) =>
      (sections.get(section) ?? []).flatMap((line) => {
        const [, device, value = ""] = pattern.exec(line) ?? [];
        return device === undefined ? [] : [[device, value] as const];
      });
    return known<NetworkTools>({
      firewalld: firewalldIn(sections.get("firewalld") ?? []),
      hasUfw: sections.has("ufw"),
      // Profiles in /run describe the devices of other programs. A change would make NetworkManager take them over.
      profileByDevice: new Map(pairsIn("profiles", /^([^:]+):([\da-f-]{36}):\/(?:etc|usr)\//)),
      netplanDevices: pairsIn("netplan", /^10-netplan-(.+)\.netdev$/).map(([device]) => device),
      deviceByAddress: new Map(
        pairsIn("addresses", /^\d+: (\S+)\s+inet6? ([\da-f.:]+)/).map(([device, address]) => [address, device]),
      ),
    });
  });

/** Each active zone has a line with its name, and indented lines with its interfaces and sources. */
function firewalldIn([defaultZone, ...lines]: readonly string[]): Firewalld | undefined {
  if (defaultZone === undefined) return undefined;
  const zoneByDevice = new Map<string, string>();
  let zone = defaultZone;
  for (const line of lines) {
    zone = /^\S+/.exec(line)?.[0] ?? zone;
    for (const device of /^\s+interfaces: (.+)/.exec(line)?.[1]?.split(" ") ?? []) zoneByDevice.set(device, zone);
  }
  return { defaultZone, zoneByDevice, hasSourceZones: lines.some((line) => /^\s+sources: \S/.test(line)) };
}
