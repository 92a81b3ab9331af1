import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { migrationPortTest } from "./migration-ports.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];

it.each([
  { name: "an open range", last: 49_215, openUpTo: 49_215, arriving: 0, dialed: [49_215], isOpen: true },
  { name: "a closed range", last: 49_215, openUpTo: 0, arriving: 0, dialed: [49_215, 49_152], isOpen: false },
  { name: "a partly open range", last: 49_215, openUpTo: 49_160, arriving: 2, dialed: [49_215, 49_156], isOpen: true },
  { name: "a range in full use", last: 49_153, openUpTo: 49_153, arriving: 1, dialed: [], isOpen: undefined },
])("the test of $name avoids the ports of other migrations", async ({ last, openUpTo, arriving, ...expected }) => {
  const dialed: number[] = [];
  const isPortOpen = async (_address: string, port: number) => {
    dialed.push(port);
    return known(port <= openUpTo);
  };
  const world = {
    system: () => ({ migrationPorts: async () => known({ first: 49_152, last }) }),
    network: () => undefined,
    packets: () => ({ isPortOpen }),
  } as unknown as World;
  const alongside = Array.from({ length: arriving }, () => ({ target: h2 }) as MoveRequest);
  const test = await migrationPortTest(world, [h1, h2], alongside, new AbortController().signal);
  const { isPortOpen: result } = await test("192.0.2.2", "long");
  expect(dialed).toEqual(expected.dialed);
  expect(result.known ? result.value : undefined).toBe(expected.isOpen);
});

it("reports that the ports of a target without a shell are assumed", async () => {
  const world = {
    system: () => undefined,
    packets: () => ({ isPortOpen: async () => known(true) }),
  } as unknown as World;
  const test = await migrationPortTest(world, [h1, h2], [], new AbortController().signal);
  expect(await test("192.0.2.2", "long")).toEqual({
    isPortOpen: known(true),
    arePortsAssumed: true,
  });
});
