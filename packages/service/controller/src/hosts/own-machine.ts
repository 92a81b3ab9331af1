/** Confirms before a power command that the control belongs to the right host. */
import { TrunklineError } from "@trunkline/model";
import type { PowerControl, World } from "@trunkline/ports";
import { whyOtherMachine } from "@trunkline/ports";
import { hostWithSameController } from "./shared-controller.ts";

/**
 * Queries the same control that will receive the command, because earlier states may come from another one.
 * @param hostUuid last UUID reported by libvirt.
 * @throws power.failed before any command was sent.
 */
export async function assertOwnMachine(
  { inventory }: Pick<World, "inventory">,
  control: PowerControl,
  hostUuid: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (!control.can.includes("tell")) return;
  const reading = await control.read(signal);
  const { state, isUnidentified = false, why: silence = "the power control does not answer" } = reading;
  const other = isUnidentified ? hostWithSameController(inventory.hosts, control.host, control.method) : undefined;
  const why =
    whyOtherMachine(reading, hostUuid) ??
    (state === "unknown" ? silence : null) ??
    (other === undefined ? null : `the inventory contains the same power control for ${other}`);
  if (why === null) return;
  throw new TrunklineError("power.failed", `${control.method} was not used for ${control.host}: ${why}`, {
    hint: `Test the power controls with: trunkline doctor`,
  });
}
