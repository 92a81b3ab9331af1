/** Lists Open vSwitch bridges through the host's shell, if the inventory does not define access to the database. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostShell, ShellResult, SwitchBridge } from "@trunkline/ports";
import { errorOutputOf, inSystemPath, sharedLimits } from "@trunkline/ports";

const limits = {
  switchedBridges: 16,
} as const;

export async function listSwitched(shell: HostShell, signal: AbortSignal): Promise<Known<readonly SwitchBridge[]>> {
  // Without `--timeout`, ovs-vsctl waits indefinitely for its database (ovs-vsctl(8)).
  const ask = async (...words: readonly string[]): Promise<ShellResult> =>
    await shell.run(inSystemPath(["ovs-vsctl", "--timeout=5", ...words]), { timeoutMs: sharedLimits.shellMs, signal });
  try {
    const { status, stdout, stderr } = await ask("list-br");
    if (status === notFound && stderr.includes("ovs-vsctl")) return known([]);
    if (status !== 0) return unknown(errorOutputOf({ status, stderr }));
    const names = linesOf(stdout).slice(0, limits.switchedBridges);
    return known(
      await Promise.all(
        names.map(async (name): Promise<SwitchBridge> => {
          const interfaces = linesOf((await ask("list-ifaces", name)).stdout);
          const vlans = { kind: "unknown", why: "the switch's database could not be read" } as const;
          return { name, interfaces, ports: interfaces.map((port) => ({ name: port, vlans })) };
        }),
      ),
    );
  } catch (error) {
    return unknown(messageOf(error));
  }
}

/** Exit status for a missing command (POSIX 2.8.2). Without ovs-vsctl there is no Open vSwitch. */
const notFound = 127;

const linesOf = (text: string): readonly string[] => text.split("\n").filter((line) => line !== "");
