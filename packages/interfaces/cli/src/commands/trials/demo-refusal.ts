/** Removes the VM's VLAN from the switch port of the target, so that the demonstration can show a refused migration. */
import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { indexFabric } from "@trunkline/fabric";
import type { PortVlans } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import type { HostName, MoveReport } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { interruptSignal } from "../../context.ts";
import { requestAndFollow } from "../../follow/follow-move.ts";
import { note } from "../../output/print.ts";
import { progressPrinter } from "../../output/progress.ts";

const tenantVlan = 10;

export async function migrateWithoutVlan(client: Client, vm: string, target: HostName): Promise<MoveReport> {
  const end = { device: "sw1", port: `p-${target}` };
  const { fabric } = await client.call("fabric.show", { query: { fresh: true } }, { signal: requestTimeout("long") });
  const whole = indexFabric(fabric).port(end)?.vlans;
  if (whole?.kind !== "trunk" || whole.trunks === "all")
    throw new TrunklineError("lab.failed", `port ${end.port} of ${end.device} has no list of VLANs`, {
      hint: "Repair the lab with: trunkline lab up",
    });
  const broken = { ...whole, trunks: whole.trunks.filter((vlan) => vlan !== tenantVlan) };
  const change = async (before: PortVlans, after: PortVlans): Promise<unknown> =>
    await client.call(
      "fabric.change",
      { body: { changes: [{ ...end, before, after }] } },
      { signal: requestTimeout("long"), idempotencyKey: randomUUID() },
    );
  note(["", `a mistake: VLAN ${tenantVlan} is removed from the switch port of ${target}, for one attempt`]);
  const interrupt = interruptSignal(() => note("interrupted; restoring the port"));
  const printer = progressPrinter({ verbose: false });
  try {
    await change(whole, broken);
    try {
      return await requestAndFollow(client, { vm, target }, printer, interrupt.signal);
    } finally {
      await change(broken, whole);
    }
  } finally {
    printer.end();
    interrupt.release();
  }
}
