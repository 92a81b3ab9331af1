import { hostWithSameController } from "@trunkline/controller";
import type { PowerControl, World } from "@trunkline/ports";
import { limits } from "../limits.ts";
import type { Finding, Question } from "./finding.ts";

export function powerQuestions(world: World): readonly Question[] {
  return world.inventory.hosts.flatMap(({ name }) =>
    world.power(name).map((control): Question => ({
      area: "hosts",
      name: `${name} ${control.method}`,
      timeoutMs: control.method === "redfish" ? limits.doctorRedfishMs : undefined,
      ask: async (signal) => {
        const other = hostWithSameController(world.inventory.hosts, name, control.method);
        if (other !== undefined) return [sharedFinding(control, other)];
        const facts = await world
          .hypervisor(name)
          .facts(signal)
          .catch(() => undefined);
        return [await findingOf(control, facts?.hostUuid, signal)];
      },
    })),
  );
}

const sharedFinding = ({ host, method }: PowerControl, other: string): Finding => ({
  area: "hosts",
  name: `${host} ${method}`,
  isNeeded: false,
  state: "missing",
  message: `${host} and ${other} have the same ${method} controller in the inventory`,
  consequence: "a power command for one host may affect the other",
  fix: "correct the address in the inventory; print it with ipmitool lan print on each host",
});

async function findingOf(control: PowerControl, hostUuid: string | undefined, signal: AbortSignal): Promise<Finding> {
  const about = { area: "hosts", name: `${control.host} ${control.method}`, isNeeded: false } as const;
  const checks = await control.check(signal, hostUuid);
  const worst = (["block", "warn", "unknown"] as const).flatMap((severity) =>
    checks.filter((check) => check.severity === severity),
  )[0];
  if (worst === undefined) return { ...about, state: "ok", message: checks.map(({ message }) => message).join("; ") };
  const { severity, message, fix } = worst;
  if (severity === "unknown") return { ...about, state: "unknown", message, fix };
  return {
    ...about,
    state: severity === "block" ? "missing" : "degraded",
    message,
    consequence:
      severity === "block"
        ? `this power control is not used for ${control.host}`
        : `power commands may not reach ${control.host}`,
    fix,
  };
}
