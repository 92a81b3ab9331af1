/** Tests the login and the rights of each added cluster of Proxmox VE or vSphere. */
import { commandLine, hintOf, messageOf } from "@trunkline/model";
import type { Managers } from "@trunkline/ports";
import type { Finding, Question } from "./finding.ts";

export function managerQuestions(managers: Managers | undefined): readonly Question[] {
  if (managers === undefined) return [];
  // One question, so that a damaged list of managers is reported like any failed check.
  const ask = async (signal: AbortSignal): Promise<readonly Finding[]> =>
    await Promise.all(managers.registry.list().map(async (added) => await findingOf(managers, added, signal)));
  return [{ area: "hosts", name: "managers", ask }];
}

async function findingOf(
  { connector, registry }: Managers,
  { name, access }: ReturnType<Managers["registry"]["list"]>[number],
  signal: AbortSignal,
): Promise<Finding> {
  const about = { area: "hosts", name: `manager ${name}`, isNeeded: true } as const;
  try {
    const manager = connector.open(access, registry.login(name));
    try {
      await manager.test(signal);
    } finally {
      await manager.close();
    }
    return { ...about, state: "ok", message: `${access.url} accepts the login` };
  } catch (error) {
    const consequence = "the data of its hosts and VMs is old or missing";
    const fix = hintOf(error) ?? `test it with: ${commandLine`trunkline manager test ${name}`}`;
    return { ...about, state: signal.aborted ? "unknown" : "missing", message: messageOf(error), consequence, fix };
  }
}
