import type { HypervisorEvent, TransferProgress } from "@trunkline/ports";
import { limits } from "./limits.ts";
import { demand, demandEqual, demandRefusal, demandSoon, never, openTransfer, stateOn, unknownVm } from "./clause.ts";
import type { ContractClause, ContractHarness } from "./clause.ts";

export const transferContract: readonly ContractClause[] = [
  {
    duty: "five phases move the VM; both hosts report the state after each phase, and send events",
    check: async (harness) => {
      const { world, source, target, vm } = harness;
      const received: string[] = [];
      const note =
        (side: string) =>
        (event: HypervisorEvent): void => {
          if (!("vm" in event) || event.vm !== vm) return;
          const isMove = "byMigration" in event && event.byMigration;
          received.push(`${side} ${event.kind}${isMove ? " by migration" : ""}`);
        };
      const stops = [
        await world.hypervisor(source).watch(note("source"), never),
        await world.hypervisor(target).watch(note("target"), never),
      ];
      const transfer = await openTransfer(harness);
      try {
        await transfer.begin(never);
        demand(
          /^running\/\S+ job migration-out$/.test(await stateOn(harness, source)),
          `the source runs the VM with a job after Begin; the state is ${await stateOn(harness, source)}`,
        );
        await transfer.prepare(never);
        demandEqual(await stateOn(harness, target), "paused/migration job migration-in", "the target after Prepare");
        await transfer.perform(never);
        demandEqual(await stateOn(harness, source), "paused/migration job migration-out", "the source after Perform");
        demandEqual(await stateOn(harness, target), "paused/migration job migration-in", "the target after Perform");
        await transfer.permit(never);
        await transfer.permit(never);
        await transfer.finish(never);
        demandEqual(await stateOn(harness, target), "running/migrated job none", "the target after Finish");
        demandEqual(await stateOn(harness, source), "paused/migration job migration-out", "the source after Finish");
        await transfer.confirm(never);
        demandEqual(await stateOn(harness, source), "absent", "the source after Confirm");
      } finally {
        await transfer.close();
      }
      const wanted = [
        "target started by migration",
        "source suspended by migration",
        "target resumed by migration",
        "source stopped by migration",
        "source transfer-completed",
      ];
      await demandSoon(harness, `these events arrive: ${wanted.join(", ")}`, async () =>
        wanted.every((event) => received.includes(event)),
      );
      const at = wanted.slice(0, 3).map((event) => received.indexOf(event));
      demand(
        at.every((place, index) => index === 0 || place > (at[index - 1] ?? -1)),
        "the events arrive in the order of the phases",
      );
      for (const stop of stops) stop();
      const figures = await world.hypervisor(target).lastTransfer(vm, never);
      demand(
        (figures?.bytesSent ?? 0) > 0 && (figures?.totalMs ?? 0) > 0,
        "the target stores the statistics of the transfer",
      );
      demand((figures?.downtimeMs ?? -1) >= 0, "the statistics include the downtime");
    },
  },
  {
    duty: "a paused VM stays paused on its target, and can move again before it continues",
    check: async (harness) => {
      const { world, source, target, vm } = harness;
      await world.hypervisor(source).suspend?.(vm, never);
      for (const [from, to] of [
        [source, target],
        [target, source],
      ] as const) {
        const transfer = await openTransfer(harness, {}, [from, to]);
        await transfer.begin(never);
        await transfer.prepare(never);
        await transfer.perform(never);
        await transfer.finish(never);
        await transfer.confirm(never);
        await transfer.close();
        demand((await stateOn(harness, to)).startsWith("paused/"), `the VM is paused on ${to}`);
      }
      await world.hypervisor(source).resume(vm, never);
    },
  },
  {
    duty: "the source's libvirt moves the VM in one peer-to-peer call, if the hosts can reach each other",
    check: async (harness) => {
      const { world, source, target } = harness;
      const targetHost = world.inventory.hosts.find((host) => host.name === target);
      if (targetHost?.peerUri === undefined) return;
      const transfer = await openTransfer(harness);
      await transfer.performPeerToPeer(never);
      await transfer.close();
      demandEqual(await stateOn(harness, source), "absent", "the source");
      demandEqual(await stateOn(harness, target), "running/migrated job none", "the target");
    },
  },
  {
    duty: "if a transfer is cancelled before Perform, the VM continues on the source, and the target has no copy",
    check: async (harness) => {
      const transfer = await openTransfer(harness);
      await transfer.begin(never);
      await transfer.prepare(never);
      await transfer.unwind(never);
      await demandOnSource(harness);
      await transfer.close();
    },
  },
  {
    duty: "if a transfer is cancelled after Perform, the VM continues on the source, with a cancelled migration as reason",
    check: async (harness) => {
      const transfer = await openTransfer(harness);
      await transfer.begin(never);
      await transfer.prepare(never);
      await transfer.perform(never);
      await transfer.unwind(never);
      await demandOnSource(harness);
      demandEqual(await stateOn(harness, harness.source), "running/migration-canceled job none", "the source");
      await transfer.close();
    },
  },
  {
    duty: "a running transfer reports its progress, blocks a second transfer of the VM, and can be aborted",
    check: async (harness) => {
      const { world, source, vm } = harness;
      const transfer = await openTransfer(harness, { maxRateBps: limits.contractSlowRateBps });
      await transfer.begin(never);
      await transfer.prepare(never);
      const performed = transfer.perform(never).then(
        () => "performed",
        (error: unknown) => (error as { code?: string }).code ?? String(error),
      );
      let progress: TransferProgress | undefined;
      await demandSoon(harness, "bytes were sent", async () => {
        progress = await world.hypervisor(source).progress(vm, never);
        return (progress?.memorySentBytes ?? 0) > 0;
      });
      demand(
        (progress?.memoryTotalBytes ?? 0) >= (progress?.memoryRemainingBytes ?? 1),
        "the remaining memory is part of the total",
      );
      const second = await openTransfer(harness);
      await demandRefusal(second.begin(never), "host.failed", "a second transfer of the VM");
      await second.close();
      await world.hypervisor(source).abort(vm, never);
      demandEqual(await performed, "host.failed", "the error of Perform");
      await transfer.unwind(never);
      await demandOnSource(harness);
      await transfer.close();
    },
  },
  {
    duty: "the limits of a running transfer can be changed, and take effect at once",
    check: async (harness) => {
      const { world, source, vm } = harness;
      const hypervisor = world.hypervisor(source);
      await demandRefusal(
        hypervisor.tune(unknownVm, { maxRateBps: 1e9 }, never),
        "host.failed",
        "tuning an unknown VM",
      );
      const { memoryInUseBytes = 0 } = (await hypervisor.describeVm(vm, never)) ?? {};
      const transfer = await openTransfer(harness, { maxRateBps: limits.contractCrawlRateBps });
      await transfer.begin(never);
      await transfer.prepare(never);
      const performed = transfer.perform(never);
      await demandSoon(harness, "bytes were sent", async () => {
        const progress = await hypervisor.progress(vm, never);
        return (progress?.memorySentBytes ?? 0) > 0;
      });
      await hypervisor.tune(vm, { maxRateBps: limits.contractFastRateBps, maxDowntimeMs: 500 }, never);
      const startedMs = world.clock.nowMs();
      await performed;
      const tookMs = world.clock.nowMs() - startedMs;
      const crawlMs = (memoryInUseBytes * 8 * 1000) / limits.contractCrawlRateBps;
      demand(
        tookMs < crawlMs / 3,
        `the transfer is faster with the new limit: ${Math.round(tookMs)} ms instead of ${Math.round(crawlMs)} ms`,
      );
      await transfer.unwind(never);
      await demandOnSource(harness);
      await transfer.close();
    },
  },
  {
    duty: "a transfer of a VM that the source does not have fails",
    check: async (harness) => {
      const absent = await openTransfer(harness, { vm: unknownVm, vmName: "unknown" });
      await demandRefusal(absent.begin(never), "host.failed", "beginning the transfer of an unknown VM");
      await absent.unwind(never);
      await absent.close();
      await demandOnSource(harness);
    },
  },
  {
    duty: "if the client disconnects during Perform, the VM continues on the source, and the target has no copy",
    check: async (harness) => {
      const transfer = await openTransfer(harness, { maxRateBps: limits.contractSlowRateBps });
      await transfer.begin(never);
      await transfer.prepare(never);
      const performed = transfer.perform(never).catch(() => undefined);
      await demandSoon(harness, "bytes were sent", async () => {
        const progress = await harness.world.hypervisor(harness.source).progress(harness.vm, never);
        return (progress?.memorySentBytes ?? 0) > 0;
      });
      await transfer.close();
      await performed;
      await demandOnSource(harness);
    },
  },
  {
    duty: "if the client disconnects before Finish, the source is paused without a job, and can be resumed",
    check: async (harness) => {
      const { world, source, target, vm } = harness;
      const transfer = await openTransfer(harness);
      await transfer.begin(never);
      await transfer.prepare(never);
      await transfer.perform(never);
      await transfer.close();
      await demandSoon(harness, "the target has no copy", async () => (await stateOn(harness, target)) === "absent");
      await demandSoon(
        harness,
        "the source is paused without a job",
        async () => (await stateOn(harness, source)) === "paused/migration job none",
      );
      await world.hypervisor(source).resume(vm, never);
      demandEqual(await stateOn(harness, source), "running/unpaused job none", "the resumed source");
    },
  },
  {
    duty: "if the client disconnects before Confirm, the target runs and the source is paused without a job, and can be destroyed",
    check: async (harness) => {
      const { world, source, target, vm, isPersistent } = harness;
      const transfer = await openTransfer(harness);
      await transfer.begin(never);
      await transfer.prepare(never);
      await transfer.perform(never);
      await transfer.finish(never);
      await transfer.close();
      await demandSoon(
        harness,
        "the source is paused without a job",
        async () => (await stateOn(harness, source)) === "paused/migration job none",
      );
      demandEqual(await stateOn(harness, target), "running/migrated job none", "the target");
      await world.hypervisor(source).destroy(vm, never);
      const left = isPersistent ? "shutoff/destroyed job none" : "absent";
      demandEqual(await stateOn(harness, source), left, "the destroyed source");
    },
  },
  {
    duty: "if the target's libvirt daemon dies during Perform, the transfer fails, and the VM continues on the source",
    check: async (harness) => {
      const { target } = harness;
      const transfer = await openTransfer(harness, { maxRateBps: limits.contractSlowRateBps });
      await transfer.begin(never);
      await transfer.prepare(never);
      const performed = demandRefusal(transfer.perform(never), "host.unreachable", "Perform without a target");
      await demandSoon(harness, "bytes were sent", async () => {
        const progress = await harness.world.hypervisor(harness.source).progress(harness.vm, never);
        return (progress?.memorySentBytes ?? 0) > 0;
      });
      await harness.silence(target);
      try {
        await performed;
        await transfer.unwind(never);
      } finally {
        await harness.restore(target);
      }
      await demandOnSource(harness);
      await transfer.close();
    },
  },
];

async function demandOnSource(harness: ContractHarness): Promise<void> {
  await demandSoon(
    harness,
    "the target has no copy",
    async () => (await stateOn(harness, harness.target)) === "absent",
  );
  await demandSoon(harness, "the VM runs on the source", async () =>
    /^running\/\S+ job none$/.test(await stateOn(harness, harness.source)),
  );
}
