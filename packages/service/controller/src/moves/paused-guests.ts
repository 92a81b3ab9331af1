/** Finds the guests that unfinished migrations have left paused, for a command that does not settle them. */
import { commandLine } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";

/** A migration of another process may be in its ordinary pause, so the source is asked twice. */
const againMs = 1_000;

/** @returns a sentence with the way out for each guest. */
export async function pausedGuests(world: World, journal: Journal, signal: AbortSignal): Promise<readonly string[]> {
  const isPaused = async ({ vm, source }: MoveRequest): Promise<boolean> => {
    const state = await world.hypervisor(source).domainState(vm, signal);
    return state.kind === "present" && state.power === "paused" && state.reason === "migration";
  };
  const hosts = new Set(world.inventory.hosts.map(({ name }) => name));
  const moves = (await journal.unfinished()).filter(
    ({ request, state }) => state.phase !== "queued" && hosts.has(request.source) && hosts.has(request.target),
  );
  const texts = await Promise.all(
    moves.map(async ({ request }) => {
      if (!(await isPaused(request))) return [];
      await world.clock.sleep(againMs, signal);
      if (!(await isPaused(request))) return [];
      const { vm, vmName, source, target } = request;
      const there = await world.hypervisor(target).domainState(vm, signal);
      if (there.kind === "present" && there.power === "running") return [];
      const settle = `Do not resume it yourself. Settle the migration with: ${commandLine`trunkline migrate ${vmName} --to ${target}`}`;
      const wayOut = there.kind === "unreachable" ? wayOutOfPause(request) : settle;
      return [`${vmName} is paused on ${source} by an unfinished migration. ${wayOut}`];
    }),
  );
  return texts.flat();
}

/** After the permit, only an answer of the target or its fencing can decide. */
export const wayOutOfPause = ({ target }: Pick<MoveRequest, "target">): string =>
  `Do not resume it yourself, because ${target} may run it. Make ${target} answer again, or turn it off and run: ${commandLine`trunkline host confirm-off ${target}`}`;
