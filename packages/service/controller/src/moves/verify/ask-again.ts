/** Repeats the tests that found a migrated VM to be cut off. */
import { emptyFabric } from "@trunkline/fabric";
import { known } from "@trunkline/migration";
import type { CheckResult, MoveReport, MoveRequest, Unreached, VmDescription } from "@trunkline/model";
import { hasArrived, testBothWays } from "../../facts/network/frame-test.ts";
import { endOf } from "../../facts/network/vlan-proof-place.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { networkingOf } from "../../network/host-bridges.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { broadcastsReceived } from "./broadcasts.ts";
import { openSession } from "./client-session.ts";
import { pointsFor } from "./network-watch.ts";
import { receivesTraffic } from "./received-traffic.ts";

const limits = {
  /** Time for a login, the resolution of the address and an answer. */
  answerMs: 4_000,
} as const;

/** @returns the corrected report if the VM still runs on its target, and all tests pass now. */
export async function askAgain(
  world: InformedWorld,
  request: MoveRequest,
  report: MoveReport,
  signal: AbortSignal,
): Promise<MoveReport | undefined> {
  const { unreached = [], ...rest } = report;
  const target = world.hypervisor(request.target);
  // Answers of a VM that has left say nothing about the target.
  const runsThere = async (): Promise<boolean> => {
    const state = await target.domainState(request.vm, signal);
    return state.kind === "present" && state.power === "running";
  };
  const vm = unreached.length > 0 && (await runsThere()) ? await target.describeVm(request.vm, signal) : undefined;
  if (vm === undefined) return undefined;
  for (const one of unreached) if (!(await passes(world, request, vm, one, signal))) return undefined;
  if (!(await runsThere())) return undefined;
  const about = { rule: "reached", subject: vm.name } as const;
  const since = `since ${world.clock.timestamp().replace(/\.\d+Z$/, "Z")}`;
  const isOneWay = unreached.some(({ test }) => test === "broadcast");
  const check: CheckResult = isOneWay
    ? {
        ...about,
        severity: "unknown",
        message: `broadcasts of ${vm.name} arrive at ${request.source} ${since}, which proves one direction`,
      }
    : { ...about, severity: "pass", message: `${vm.name} is reachable again ${since}` };
  const evidence = report.evidence.map((old) =>
    old.rule === "reached" ? { ...check, message: `${check.message}. The first result was: ${old.message}` } : old,
  );
  return { ...rest, reached: isOneWay ? null : true, evidence };
}

async function passes(
  world: InformedWorld,
  request: MoveRequest,
  vm: VmDescription,
  unreached: Unreached,
  signal: AbortSignal,
): Promise<boolean> {
  switch (unreached.test) {
    case "ping":
      return await answersPing(world, request, unreached);
    case "session":
      return await answersSession(world, vm, signal);
    case "broadcast": {
      const before = { vlanProofs: [{ mac: unreached.nic, isHeard: known(true) }] };
      return (await broadcastsReceived(world, request, before, signal)).some((one) => one.hasArrived);
    }
    case "traffic":
      return hasArrived(await receivesTraffic(world, request, signal));
    case "vlan":
    case "size":
      return await carriesFrames(world, request, vm, unreached, signal);
  }
}

async function answersPing(
  world: InformedWorld,
  request: MoveRequest,
  { nic, addresses = [] }: Unreached,
): Promise<boolean> {
  const watches = pointsFor(world, request)
    .filter(({ host }) => host !== request.target)
    .flatMap((point) => addresses.map((address) => point.ask(address, nic)));
  const answers = await Promise.all(watches.map(async (watch) => await watch.nextAnswer(limits.answerMs)));
  await Promise.all(watches.map(async (watch) => await watch.stop()));
  return answers.includes(true);
}

async function answersSession(world: InformedWorld, vm: VmDescription, signal: AbortSignal): Promise<boolean> {
  const session = await openSession(world, { vm, fabric: emptyFabric }, signal);
  if (session === undefined || !("end" in session)) return false;
  const isAnswered = await session.isAnswered(limits.answerMs);
  await session.end();
  return isAnswered;
}

async function carriesFrames(
  world: InformedWorld,
  { source, target }: MoveRequest,
  { nics }: VmDescription,
  { nic: mac, vlan = 0, bytes }: Unreached,
  signal: AbortSignal,
): Promise<boolean> {
  const nic = nics.find((one) => one.mac === mac);
  if (nic === undefined) return false;
  const reading = readFabric(world, signal);
  const [from, to] = await Promise.all(
    [source, target].map(async (host) => endOf(nic, host, await networkingOf(world, host, reading, signal))),
  );
  return (
    from !== undefined &&
    to !== undefined &&
    (await testBothWays(world, [from, to], [{ tag: vlan, bytes }], signal)).every(hasArrived)
  );
}
