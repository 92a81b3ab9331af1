import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { HostSoftware } from "@trunkline/ports";
import type { HostPackages } from "../host/packages.ts";
import type { PowerSupply } from "../host/power-supply.ts";
import { pace } from "../limits.ts";
import { unreachable } from "./connection.ts";
import type { CallName } from "./faults.ts";
import type { ProcessLife } from "./process.ts";

export function simulatedSoftware(
  life: ProcessLife,
  label: HostName,
  supply: PowerSupply,
  packages: HostPackages,
): HostSoftware {
  const { host } = supply;
  const ask = async <T>(name: CallName, signal: AbortSignal, serve: () => T): Promise<T> => {
    const reach = async (when: "before" | "after"): Promise<void> => {
      const fault = life.hooks.onCall?.({ process: life.name, name, host: host.name, vm: undefined, when });
      // Never continues if the hook has killed the process.
      await life.whileAlive(Promise.resolve());
      if (host.power === "on" && !host.isCutOff && fault !== "lose") return;
      await life.clock.sleep(pace.connectMs, signal);
      throw unreachable(label, "run a command", "no route to host");
    };
    await life.clock.sleep(pace.questionMs, signal);
    await reach("before");
    const answer = serve();
    await reach("after");
    return answer;
  };
  return {
    waiting: async (signal) =>
      await ask("software", signal, () => ({
        manager: "apt" as const,
        updates: packages.waiting(),
        removes: packages.removes,
        reboot: packages.rebootReasons(),
        onOldQemu: [],
        problems: packages.problems,
      })),
    download: async (signal) => {
      await ask("software", signal, () => undefined);
    },
    system: async (signal) =>
      await ask("software", signal, () => ({
        clockOffsetMs: 0,
        mounts: [],
        microcode: undefined,
        cpuFeatures: [],
        failedUnits: [],
      })),
    begin: async (run, bootId, signal) => {
      await ask("install", signal, () => {
        if (host.bootId !== bootId)
          throw new TrunklineError("host.failed", `${label} has restarted since the order`, {
            details: { host: label },
          });
        packages.begin(run);
      });
    },
    progress: async (run, signal) => await ask("software", signal, () => packages.progress(run)),
    rebootReasons: async (signal) => await ask("software", signal, () => packages.rebootReasons()),
    obstacles: async (signal) =>
      await ask("software", signal, () => ({ problems: packages.problems, inhibitors: packages.inhibitors })),
    bootId: async (signal) => await ask("software", signal, () => host.bootId),
    reboot: async (bootId, signal) => {
      await ask("reboot-host", signal, () => {
        if (host.bootId === bootId) supply.restart();
      });
    },
  };
}
