/**
 * Duties of a hypervisor that starts and stops VMs, and of VM consoles and snapshots. Every clause leaves the VM running on its host.
 */
import type { ConsoleKind, PowerReason } from "@trunkline/model";
import { demand, demandEqual, demandRefusal, demandSoon, never, openTransfer, stateOn, unknownVm } from "./clause.ts";
import type { ContractClause, ContractHarness } from "./clause.ts";

export const vmPowerContract: readonly ContractClause[] = [
  {
    duty: "a VM can be powered off and started again, and a running VM cannot be started",
    check: async (harness) => {
      const { world, source, vm, isPersistent } = harness;
      const hypervisor = world.hypervisor(source);
      await demandRefusal(hypervisor.start(vm, never), "host.failed", "starting a running VM");
      if (!isPersistent) return;
      await hypervisor.powerOff(vm, never);
      demand((await stateOn(harness, source)).startsWith("shutoff/"), "the VM is off, and still defined");
      await hypervisor.start(vm, never);
      await demandSoon(harness, "the VM runs again", async () =>
        (await stateOn(harness, source)).startsWith("running/"),
      );
    },
  },
  {
    duty: "the event, the state and the list of VMs report why a VM stopped",
    check: async (harness) => {
      const { world, source, vm, isPersistent } = harness;
      const hypervisor = world.hypervisor(source);
      const reasons: PowerReason[] = [];
      const stopWatching = await hypervisor.watch((event) => {
        if (event.kind === "stopped" && event.vm === vm) reasons.push(event.reason);
      }, never);
      await harness.stopVm(source);
      await demandSoon(harness, "the host reports the stop", async () => reasons.length > 0);
      stopWatching();
      demandEqual(reasons, ["destroyed"], "the reason in the event");
      const state = isPersistent ? "shutoff/destroyed job none" : "absent";
      demandEqual(await stateOn(harness, source), state, "the domain state");
      const listed = (await hypervisor.survey(new Map(), never)).vms.find(({ id }) => id === vm);
      demandEqual(listed?.reason, isPersistent ? "destroyed" : undefined, "the reason in the survey");
      await harness.startVm(source);
    },
  },
  {
    duty: "the host of a VM can reboot the guest, and hosts without the VM refuse to reboot, shut down or start it",
    check: async (harness) => {
      const { world, source, target, vm } = harness;
      await world.hypervisor(source).reboot(vm, never);
      await demandSoon(harness, "the VM runs after the reboot", async () =>
        (await stateOn(harness, source)).startsWith("running/"),
      );
      await demandRefusal(world.hypervisor(target).shutDown(vm, never), "host.failed", "shutting down an absent VM");
      await demandRefusal(world.hypervisor(target).reboot(vm, never), "host.failed", "rebooting an absent VM");
      await demandRefusal(world.hypervisor(target).powerOff(vm, never), "host.failed", "powering off an absent VM");
      await demandRefusal(world.hypervisor(source).start(unknownVm, never), "host.failed", "starting an unknown VM");
    },
  },
  {
    duty: "autostart can be enabled and disabled, but not for a VM without a stored definition",
    check: async ({ world, source, vm, isPersistent }) => {
      const hypervisor = world.hypervisor(source);
      if (!isPersistent) {
        await demandRefusal(hypervisor.setAutostart(vm, true, never), "host.failed", "autostart without a definition");
        return;
      }
      for (const isOn of [true, false]) {
        await hypervisor.setAutostart(vm, isOn, never);
        demandEqual((await hypervisor.storedDefinition(vm, never))?.isAutostarted, isOn, "autostart");
        const listed = await hypervisor.autostartedVms?.(never);
        if (listed !== undefined) demandEqual(listed.has(vm), isOn, "the list of VMs with autostart");
      }
    },
  },
  {
    duty: "the stored definition of a VM contains its name, and no passwords",
    check: async ({ world, source, vm, vmName }) => {
      const xml = (await world.hypervisor(source).storedDefinition(vm, never))?.xml ?? "";
      demand(xml.includes(`<name>${vmName}</name>`), "the definition contains the name");
      demand(!/ passwd='[^*']/.test(xml), "passwords are replaced by asterisks");
    },
  },
  {
    duty: "the description of a snapshot can be added, listed and removed, and prevents a migration until then",
    check: async (harness) => {
      const { world, source, vm } = harness;
      const hypervisor = world.hypervisor(source);
      const domain = (await hypervisor.storedDefinition(vm, never))?.xml ?? "";
      const xml = `<domainsnapshot><name>clean</name><state>running</state><creationTime>1</creationTime>${domain}</domainsnapshot>`;
      const snapshot = { name: "clean", isCurrent: true, isExternal: false, disks: [], files: [], xml };
      await hypervisor.restoreSnapshot?.(vm, snapshot, never);
      const found = await hypervisor.snapshots?.(vm, never);
      demandEqual(
        found?.map(({ name, isCurrent }) => [name, isCurrent]),
        [["clean", true]],
        "the list of snapshots",
      );
      const transfer = await openTransfer(harness);
      await demandRefusal(transfer.begin(never), "host.failed", "migrating a VM with snapshots");
      await transfer.close();
      if (harness.isPersistent) {
        await hypervisor.powerOff(vm, never);
        const offline = world.moveDefinition(source, harness.target, { id: vm, name: harness.vmName }, never);
        await demandRefusal(offline, "host.failed", "moving the definition of a stopped VM with snapshots");
        demandEqual(await stateOn(harness, harness.target), "absent", "the domain state on the other host");
        await hypervisor.start(vm, never);
      }
      await hypervisor.forgetSnapshots?.(vm, ["clean"], never);
      demandEqual(await hypervisor.snapshots?.(vm, never), [], "the list without the snapshot");
    },
  },
  {
    duty: "the definition of a stopped VM can be moved to another host and back",
    check: async (harness) => {
      const { world, source, target, vm, vmName, isPersistent } = harness;
      if (!isPersistent) return;
      const summary = { id: vm, name: vmName };
      await world.hypervisor(source).powerOff(vm, never);
      await world.moveDefinition(source, target, summary, never);
      demandEqual(await stateOn(harness, source), "absent", "the domain state on the first host");
      demand(
        (await stateOn(harness, target)).startsWith("shutoff/"),
        "the other host has the definition, and does not run the VM",
      );
      await world.moveDefinition(target, source, summary, never);
      await world.hypervisor(source).start(vm, never);
      await demandSoon(harness, "the VM runs again", async () =>
        (await stateOn(harness, source)).startsWith("running/"),
      );
    },
  },
  {
    duty: "the definition of a stopped VM can be removed from its host, and defined on another host from the stored XML",
    check: async (harness) => {
      const { world, source, target, vm, isPersistent } = harness;
      if (!isPersistent) return;
      const [first, other] = [world.hypervisor(source), world.hypervisor(target)];
      const xml = (await first.storedDefinition(vm, never))?.xml ?? "";
      await first.powerOff(vm, never);
      await first.undefine(vm, never);
      await first.undefine(vm, never);
      demandEqual(await stateOn(harness, source), "absent", "the domain state on the first host");
      await other.define(xml, never);
      await other.define(xml, never);
      demand(
        (await stateOn(harness, target)).startsWith("shutoff/"),
        "the other host has the definition, and does not run the VM",
      );
      await other.undefine(vm, never);
      await first.define(xml, never);
      await first.start(vm, never);
      await demandSoon(harness, "the VM runs again", async () =>
        (await stateOn(harness, source)).startsWith("running/"),
      );
    },
  },
  {
    duty: "the VM's consoles answer to input, and a host without the VM opens no console",
    check: async (harness) => {
      const { world, target, vm } = harness;
      for (const kind of ["vnc", "serial"] as const) {
        const received = await answerOf(harness, kind);
        if (received !== undefined) demand(received.length > 0, `the ${kind} console answers`);
      }
      await demandRefusal(
        world.hypervisor(target).openConsole(vm, "vnc", never),
        "host.failed",
        "opening the console of an absent VM",
      );
    },
  },
];

async function answerOf(harness: ContractHarness, kind: ConsoleKind): Promise<string | undefined> {
  const { world, source, vm } = harness;
  const consoleLine = await world.hypervisor(source).openConsole(vm, kind, never);
  if (consoleLine === undefined) return undefined;
  let received = "";
  let isClosed = false;
  consoleLine.listen(
    (bytes) => {
      received += String.fromCodePoint(...bytes.slice(0, 16));
    },
    () => {
      isClosed = true;
    },
  );
  await consoleLine.send(Uint8Array.of(13));
  await demandSoon(harness, `the ${kind} console answers`, async () => received !== "");
  consoleLine.close();
  await demandSoon(harness, `the ${kind} console ends after it was closed`, async () => isClosed);
  return received;
}
