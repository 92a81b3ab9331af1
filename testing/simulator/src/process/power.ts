import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import type { PowerSupply } from "../host/power-supply.ts";
import { pace } from "../limits.ts";
import type { CallName } from "./faults.ts";
import type { ProcessLife } from "./process.ts";
import type { SimulatedPowerControl } from "../host/spec.ts";

export function simulatedPower(
  life: ProcessLife,
  label: HostName,
  supply: PowerSupply,
  { method, can }: SimulatedPowerControl,
): PowerControl {
  /** @throws power.unreachable if the request or its answer is lost. */
  const ask = async <T>(name: CallName, signal: AbortSignal, serve: () => T): Promise<T> => {
    const call = { process: life.name, name, host: supply.host.name, vm: undefined };
    const isLost = async (when: "before" | "after"): Promise<void> => {
      const fault = life.hooks.onCall?.({ ...call, when });
      // Never continues if the hook has killed the process.
      await life.whileAlive(Promise.resolve());
      if (fault !== "lose" && !supply.silent.has(method)) return;
      await life.clock.sleep(pace.powerDeadlineMs, signal);
      throw new TrunklineError("power.unreachable", `the ${method} power control of ${label} does not answer`);
    };
    await life.clock.sleep(pace.powerMs, signal);
    await isLost("before");
    const answer = serve();
    await isLost("after");
    return answer;
  };
  return {
    host: label,
    method,
    can,
    read: async (signal): Promise<PowerReading> => {
      if (!can.includes("tell")) return { state: "unknown", why: `${method} does not report the power state` };
      try {
        return await ask("power-read", signal, () => ({
          state: supply.isOn && !supply.reportsOff ? "on" : "off",
          machineUuid: supply.host.uuid,
        }));
      } catch (error) {
        if (signal.aborted) throw error;
        return { state: "unknown", why: `the ${method} power control of ${label} does not answer` };
      }
    },
    check: async () => [
      { rule: "power-answers", severity: "pass", subject: label, message: `${method} controls the power of ${label}` },
    ],
    powerOff: async (how, signal) => {
      await ask("power-off", signal, () => {
        supply.turnOff(how);
      });
    },
    powerOn: async (signal) => {
      await ask("power-on", signal, () => {
        supply.turnOn();
      });
    },
  };
}
