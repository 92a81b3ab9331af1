import { moveId } from "@trunkline/model";
import { demand, demandEqual, demandSoon, never } from "./clause.ts";
import type { ContractClause } from "./clause.ts";

export const hostEnvironmentContract: readonly ContractClause[] = [
  {
    duty: "the host's virtual switch lists the VM's port with its VLAN, and learns the VM's MAC address on this port",
    check: async (harness) => {
      const { world, source, vm } = harness;
      const device = world.virtualSwitches().find((candidate) => candidate.name === source);
      const described = await world.hypervisor(source).describeVm(vm, never);
      const [nic] = described?.nics ?? [];
      demand(device !== undefined && nic !== undefined, "the host has a virtual switch and the VM a NIC");
      const bridges = await device.readBridges(never);
      const bridge = bridges.find((candidate) => candidate.name === nic.bridge);
      const port = bridge?.ports.find((candidate) => candidate.name === nic.port);
      demandEqual(port?.vlans, { kind: "access", tag: nic.vlans[0] }, "the VLAN of the VM's port");
      if (!device.canReadMacTable) return;
      await demandSoon(harness, "the switch has learned the VM's address", async () =>
        (await device.macTable(never)).some(
          (entry) => entry.mac === nic.mac && entry.port === nic.port && entry.vlan === nic.vlans[0],
        ),
      );
    },
  },
  {
    duty: "the host responds, finds the QEMU process of its VM, and names an image that it cannot open",
    check: async ({ world, source, vm }) => {
      const [system, processes, files] = [world.system(source), world.processes(source), world.files(source)];
      if (system === undefined || processes === undefined || files === undefined) return;
      demand(await system.responds(never), "the host responds");
      const pid = await processes.qemuPid(vm, never);
      demand(pid.known && pid.value !== undefined, "the VM has a process");
      const error = await files.tryOpen("/nonexistent/disk", "raw", never);
      demand(error.known && error.value?.includes("/nonexistent/disk") === true, "the error names the image");
    },
  },
  {
    duty: "a probe of a running VM keeps its session, and no bytes are lost or changed",
    check: async ({ world, vmName }) => {
      const [probe] = world.probes();
      const service = world.inventory.services.find((candidate) => candidate.vm === vmName);
      if (probe === undefined || service === undefined) return;
      const watch = await probe.watch({ ...service, macs: [] }, never);
      await watch.nextEcho(5_000);
      const figures = await watch.stop();
      demand(figures.sessionSurvived && figures.bytesEchoed > 0, "the session survives and bytes are echoed");
      demandEqual(
        [figures.bytesWrong, figures.bytesSent - figures.bytesEchoed],
        [0, 0],
        "the number of wrong and lost bytes",
      );
      demandEqual(await watch.stop(), figures, "the result of a second stop");
    },
  },
  {
    duty: "a sleep lasts for the requested time, and ends early at a deadline or an abort, with the reason of the abort",
    check: async ({ world: { clock } }) => {
      const startedMs = clock.nowMs();
      await clock.sleep(20, never);
      // Timers can fire a fraction of a millisecond early.
      demand(clock.nowMs() - startedMs >= 19, "a sleep lasts for the requested time");
      const reason = new Error("enough");
      const aborted = await clock.sleep(60_000, AbortSignal.abort(reason)).catch((error: unknown) => error);
      demand(aborted === reason || (aborted as Error).cause === reason, "an aborted sleep fails with the reason");
      const late = await clock.sleep(60_000, clock.deadline(20)).catch((error: unknown) => error);
      demand(late instanceof Error, "a deadline ends a sleep");
      demand(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(clock.timestamp()), "timestamps are ISO 8601 in UTC");
    },
  },
  {
    duty: "random UUIDs are different and have version 4, and random numbers are at least 0 and below 1",
    check: async ({ world: { random } }) => {
      const drawn = Array.from({ length: 100 }, () => ({ uuid: random.uuid(), number: random.next() }));
      demandEqual(new Set(drawn.map(({ uuid }) => uuid)).size, drawn.length, "the number of different UUIDs");
      for (const { uuid, number } of drawn) {
        demand(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(uuid), `${uuid} is a UUID`);
        demand(number >= 0 && number < 1, `${number} is a number from 0 to below 1`);
      }
    },
  },
  {
    duty: "a frame handover that is not possible returns the reason, and clearing a handover that does not exist succeeds",
    check: async ({ world, source, target, vm }) => {
      const described = await world.hypervisor(source).describeVm(vm, never);
      demand(described !== undefined, "the VM is described");
      const move = moveId(world.random.uuid());
      await world.clearHandover(source, target, move);
      const handover = world.openHandover(source, target, described, move);
      if (typeof handover === "string") demand(handover.length > 0, "there is a reason");
      else await handover.remove();
    },
  },
];
