/** Finds out whether hosts can run the relay, which encrypts and compresses migrations. */
import { known } from "@trunkline/migration";
import type { EncryptionQuestion } from "@trunkline/migration";
import type { EncryptionPolicy, HostName } from "@trunkline/model";
import { noShell, unlessAborted } from "@trunkline/ports";
import type { InformedWorld } from "../../knowledge/knowledge.ts";

/** A success counts for this long. If a host loses its Python meanwhile, the migration fails before its copy. */
const freshMs = 10 * 60_000;

export async function readEncryption(
  world: InformedWorld,
  hosts: readonly HostName[],
  policy: EncryptionPolicy,
  signal: AbortSignal,
): Promise<EncryptionQuestion> {
  if (policy === "certificates") return { policy };
  // A host that forces QEMU's TLS takes no migration unless its user has asked for encryption.
  const mayForce = policy === "required" || policy === "opportunistic" ? hosts : [];
  const [problems, configs] = await Promise.all([
    Promise.all(hosts.map(async (host) => await relayProblemOf(world, host, signal))),
    Promise.all(mayForce.map(async (host) => await world.system(host)?.qemuConfig(signal))),
  ]);
  return {
    policy,
    relayProblem: problems.find((problem) => problem !== undefined),
    forcesTls: configs.some((config) => config?.known === true && config.value.forcesTls === true),
  };
}

async function relayProblemOf(world: InformedWorld, host: HostName, signal: AbortSignal): Promise<string | undefined> {
  const [{ relayTests }, atMs] = [world.knowledge, world.clock.nowMs()];
  let test = relayTests.get(host);
  if (test === undefined || atMs - test.atMs >= freshMs) {
    // Several checks may wait for the test, so none of them may abort it. It has its own time limit.
    const answer = world.system(host)?.relayLack(new AbortController().signal) ?? Promise.resolve(known(noShell));
    relayTests.set(host, (test = { atMs, answer }));
  }
  const answer = await unlessAborted(test.answer, signal);
  if (answer.known && answer.value === null) return undefined;
  relayTests.delete(host);
  // A busy host may answer late. Its migration tries the relay, and fails before the copy if that does not start.
  return answer.known ? `${host} cannot run the relay: ${answer.value}` : undefined;
}
