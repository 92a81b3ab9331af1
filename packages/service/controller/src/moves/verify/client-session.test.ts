/** A client in the segment of the VM receives its announcements. A client behind a router does not. */
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { MoveFacts } from "@trunkline/migration";
import type { ProbeFigures, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import { openSession } from "./client-session.ts";

const { world: hosts } = scriptedWorld();
const figures: ProbeFigures = {
  longestGapMs: 20,
  silentMs: 0,
  sessionSurvived: true,
  bytesSent: 9,
  bytesEchoed: 9,
  bytesWrong: 0,
  announceFrames: 0,
};

/** @returns how long the session waited for announcements, and the severity of the result. */
async function announcementsFor(clientSegment: string | undefined): Promise<readonly unknown[]> {
  let nowMs = 0;
  const sleep = async (ms: number): Promise<void> => {
    await Promise.resolve();
    nowMs += ms;
  };
  const world: World = {
    ...hosts,
    clock: { ...hosts.clock, nowMs: () => nowMs, sleep },
    inventory: { ...hosts.inventory, services: [{ vm: "vm1", address: "10.0.30.60", echoPort: 7 }] },
    probes: () => [
      {
        point: "client",
        watch: async () =>
          await Promise.resolve({
            resetGap: () => undefined,
            setPace: () => undefined,
            nextEcho: async () => {
              await Promise.resolve();
            },
            figures: () => figures,
            stop: async () => await Promise.resolve(figures),
          }),
      },
    ],
  };
  const endpoint = (name: string, segment: string): Fabric["endpoints"][number] => ({
    name,
    kind: "vm",
    device: "h1",
    nics: [{ segment, addresses: [] }],
  });
  const endpoints = [
    endpoint("vm1", "web"),
    ...(clientSegment === undefined ? [] : [endpoint("client", clientSegment)]),
  ];
  const vm = { name: "vm1", nics: [{ mac: "52:54:00:81:6d:98", vlans: [10] }] };
  const facts = { vm, fabric: { ...emptyFabric, endpoints } } as unknown as MoveFacts;
  const session = await openSession(world, facts, new AbortController().signal);
  if (session === undefined || !("end" in session)) throw new Error("no session was opened");
  session.guestResumed();
  const { evidence } = await session.end();
  return [nowMs, evidence.find(({ rule }) => rule === "announced")?.severity];
}

it("a client in the segment of the migrated VM waits for announcements, and warns if there are none", async () => {
  expect(await announcementsFor("web")).toEqual([800, "warn"]);
  expect(await announcementsFor(undefined)).toEqual([800, "warn"]);
});

it("a client behind a router does not wait for announcements", async () => {
  expect(await announcementsFor("outside")).toEqual([0, undefined]);
});
