/** Finds Cockpit and its pages for VMs (cockpit-machines) on a host. */
import type { Known } from "@trunkline/migration";
import { askShell } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";

const script = `if [ -d /usr/share/cockpit/machines ] || [ -d /usr/local/share/cockpit/machines ]
then systemctl show cockpit.socket -p ActiveState -p Listen; fi`;

export const cockpitPortOf = async (shell: HostShell, signal: AbortSignal): Promise<Known<number | null>> =>
  await askShell(shell, ["sh", "-c", script], signal, ({ status, stdout }) =>
    status === 0 ? portIn(stdout) : undefined,
  );

/** Parses lines such as `Listen=[::]:9090 (Stream)`. A browser cannot reach a loopback address of the host. */
function portIn(properties: string): number | null {
  if (!/^ActiveState=active$/m.test(properties)) return null;
  const port = /^Listen=(?!127\.|\[::1\])\S*:(\d+) \(Stream\)$/m.exec(properties)?.[1];
  return port === undefined ? null : Number(port);
}
