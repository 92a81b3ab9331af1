/** Reports the same tests of hosts and networks that a controller repeats. */
import { testHostsOnce } from "@trunkline/controller";
import type { LabelledReadiness } from "@trunkline/controller";
import { migrationNetworkId } from "@trunkline/migration";
import { listText } from "@trunkline/model";
import type { HostFacts, MigrationSettings } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { Finding, Question } from "./finding.ts";

/** A missing network is tested several times. */
const timeoutMs = 180_000;

const stateOf = { pass: "ok", warn: "degraded", block: "missing", unknown: "unknown" } as const;

export function readinessQuestions(
  world: World,
  observed: readonly HostFacts[],
  settings: MigrationSettings,
): readonly Question[] {
  const ask = async (signal: AbortSignal): Promise<readonly Finding[]> =>
    [...(await testHostsOnce(world, observed, signal, settings))].flatMap(([host, readiness]) =>
      findingsOf(host, readiness),
    );
  return observed.length === 0 ? [] : [{ area: "hosts", name: "networks", timeoutMs, ask }];
}

function findingsOf(host: string, { networks, checks, labels }: LabelledReadiness): readonly Finding[] {
  const about = (name: string) => ({ area: "hosts", name: `${host} ${name}`, isNeeded: name === "ports" }) as const;
  const tests = Object.entries(networks).map(([id, test]) => ({ ...test, label: labels.get(id), id }));
  const alike = Map.groupBy(tests, ({ id, state, message, fix }) =>
    JSON.stringify([id === migrationNetworkId, state, message, fix]),
  );
  const ofNetworks = [...alike.values()].flatMap((some) =>
    some.slice(0, 1).map(({ id, state, message, fix }): Finding => {
      if (id === migrationNetworkId) return { ...about("ports"), state, message, fix };
      return {
        ...about("networks"),
        state,
        message: `${listText(some.flatMap(({ label }) => label ?? []))}: ${message}`,
        fix,
      };
    }),
  );
  return [
    ...ofNetworks,
    ...checks.map(({ rule, severity, message, fix }) => ({ ...about(rule), state: stateOf[severity], message, fix })),
  ];
}
