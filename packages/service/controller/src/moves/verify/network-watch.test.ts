import { expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { AddressWatch, VantagePoint, World } from "@trunkline/ports";
import { withKnowledge } from "../../knowledge/knowledge.ts";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import type { JudgedMove } from "../judged-move.ts";
import { startVerification } from "./verification.ts";

const mac = "52:54:00:81:6d:98";
const { world: hosts, request } = scriptedWorld();
const vm = { name: "vm1", nics: [{ mac, bridge: "br-vm", vlans: [], isTrunk: false, kind: "bridge" }] };
const judged = { request, facts: { vm, fabric: emptyFabric, vlanProofs: [] } } as unknown as Pick<
  JudgedMove,
  "request" | "facts"
>;

interface Place {
  readonly host: string | null;
  /** Whether the VM answers before the guest resumes on the target, afterwards, and after another announcement. */
  readonly hasAnswer: readonly [boolean, boolean, boolean];
  /** An address that never answers after the guest has resumed. */
  readonly loses?: string;
  /** Age of the last answer when the guest resumes. */
  readonly silentMs?: number;
}

/** Verifies a VM that answers these observers. @returns the result, the pings, and the number of running pings. */
async function verify(places: readonly Place[], addresses = ["10.0.30.60"], more: Partial<World> = {}) {
  const pings: string[] = [];
  let phase: 0 | 1 | 2 = 0;
  let left = 0;
  const point = ({ host, hasAnswer, loses, silentMs = 0 }: Place): VantagePoint => ({
    host: host === null ? null : hostName(host),
    neighbours: async () => addresses.map((address) => ({ mac, address })),
    ask: (address): AddressWatch => {
      pings.push(`${host ?? "controller"} ${address}`);
      left += 1;
      let isStopped = false;
      return {
        figures: () => ({
          answers: hasAnswer[0] ? 3 : 0,
          silenceMs: 40,
          lastAnswerAt: hasAnswer[0] ? new Date(Date.parse(hosts.clock.timestamp()) - silentMs).toISOString() : null,
        }),
        nextAnswer: async () => hasAnswer[phase] && address !== loses,
        stop: async () => {
          if (!isStopped) left -= 1;
          isStopped = true;
        },
      };
    },
  });
  const world: World = {
    ...hosts,
    ...more,
    vantagePoints: () => places.map(point),
    hypervisor: (name: HostName) => ({
      ...hosts.hypervisor(name),
      announce: async () => {
        phase = 2;
      },
    }),
  };
  const never = new AbortController().signal;
  const verification = await startVerification(withKnowledge(world), judged, never);
  await new Promise((resolve) => setTimeout(resolve, 5));
  verification.guestResumed();
  phase = 1;
  const { reached, unreached, evidence } = await verification.result(never);
  await verification.stop();
  return { reached, unreached, message: evidence[0]?.message, rules: evidence.map(({ rule }) => rule), pings, left };
}

const [always, never, lost, late] = [
  [true, true, true],
  [false, false, false],
  [true, false, false],
  [true, false, true],
] as const;

it("a migrated VM is pinged from hosts and from the controller, and all pings are stopped afterwards", async () => {
  const { reached, rules, pings, left } = await verify([
    { host: null, hasAnswer: always },
    { host: "h1", hasAnswer: always },
  ]);
  expect([reached, rules, left]).toEqual([true, ["reached"], 0]);
  expect(pings).toEqual(["h1 fe80::5054:ff:fe81:6d98%br-vm", "h1 10.0.30.60", "controller 10.0.30.60"]);
});

it.each([
  ["answers again after another announcement", [{ host: "h3", hasAnswer: late }], true, true],
  [
    "answers only its own host",
    [
      { host: "h2", hasAnswer: always },
      { host: "h3", hasAnswer: lost },
    ],
    false,
    true,
  ],
  [
    "did not answer before the migration",
    [
      { host: "h1", hasAnswer: never },
      { host: "h3", hasAnswer: never },
    ],
    null,
    false,
  ],
  ["fell silent long before the switch-over", [{ host: "h3", hasAnswer: lost, silentMs: 60_000 }], null, true],
  ["cannot be observed", [], null, false],
] as const)("the verification judges a migrated VM that %s", async (_what, places, expected, isAnnounced) => {
  const { reached, rules, left } = await verify(places);
  expect([reached, rules.includes("announced-again"), left]).toEqual([expected, isAnnounced, 0]);
});

const inThreeNetworks = ["10.0.30.60", "10.0.40.60", "2001:db8::60"];

it.each(inThreeNetworks)("answers in other address families and VLANs do not hide the loss of %s", async (loses) => {
  expect(await verify([{ host: "h3", hasAnswer: always }], inThreeNetworks)).toMatchObject({ reached: true });
  expect(await verify([{ host: "h3", hasAnswer: always, loses }], inThreeNetworks)).toMatchObject({
    reached: false,
    unreached: [{ nic: mac, test: "ping", addresses: [loses] }],
    message: expect.stringContaining(`at ${loses}`),
  });
});

it.each([
  [undefined, true],
  ["2001:db8::60", false],
])("beside a working session of a probe, the loss of %s makes reached %s", async (loses, expected) => {
  const figures = { longestGapMs: 9, silentMs: 0, announceFrames: 1 };
  const nothing = (): void => undefined;
  const watch = { resetGap: nothing, setPace: nothing, nextEcho: nothing, figures: () => figures, stop: () => figures };
  const withProbe = {
    inventory: { ...hosts.inventory, services: [{ vm: "vm1", address: "10.0.30.60", echoPort: 7 }] },
    probes: () => [{ point: "client", watch: async () => watch }],
  } as unknown as World;
  const result = await verify([{ host: "h3", hasAnswer: always, loses }], ["10.0.30.60", "2001:db8::60"], withProbe);
  expect(result).toMatchObject({ reached: expected, left: 0, rules: expect.arrayContaining(["session-answered"]) });
});
