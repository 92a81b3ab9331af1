import type { NeighborSeen } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { inSystemPath } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { runNetworkTool } from "../shell/privileges.ts";
import { lldpcliNeighbors } from "./lldpcli-json.ts";
import type { LldpdPlace } from "./lldpcli-json.ts";

export type LldpdReading =
  | { readonly kind: "read"; readonly observations: readonly NeighborSeen[] }
  | { readonly kind: "unavailable"; readonly why: string };

/** Format json0 does not change with the number of neighbours (lldpcli(8)). Debian lets only root and the group adm run lldpcli. */
const question = inSystemPath(["lldpcli", "-f", "json0", "show", "neighbors", "details"]);

export async function readLldpNeighbors(
  shell: HostShell,
  place: LldpdPlace,
  signal: AbortSignal,
): Promise<LldpdReading> {
  let answer: string;
  try {
    const { status, stdout, stderr } = await runNetworkTool(shell, question, {
      timeoutMs: sharedLimits.shellMs,
      signal,
    });
    if (status !== 0) return unavailable(stderr.trim() === "" ? `lldpcli ended with status ${status}` : stderr.trim());
    answer = stdout;
  } catch (error) {
    signal.throwIfAborted();
    return unavailable(messageOf(error));
  }
  const observations = lldpcliNeighbors(parsed(answer), place);
  return observations === undefined
    ? unavailable("the output of lldpcli does not have the format json0")
    : { kind: "read", observations };
}

function unavailable(why: string): LldpdReading {
  return { kind: "unavailable", why };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
