/** Rules for all findings, tested with the faulty networks in the fixtures and with random networks. */
import { readFileSync, readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Fabric } from "../fabric.ts";
import { applyChanges } from "../fix/apply.ts";
import { segmentReach } from "../layer-two/segment-reach.ts";
import { endName } from "../ports.ts";
import { checkFabric, checkMoves } from "./check.ts";
import { drawnNetwork } from "./drawn-networks.fixture.ts";
import { reversedFabric } from "./fabric-shuffle.fixture.ts";
import { findingsOf, fixturesIn } from "./fixtures.fixture.ts";
import type { RuleFixture } from "./fixtures.fixture.ts";
import type { Finding } from "./finding.ts";
import { inOrder } from "./order.ts";

const folder = fileURLToPath(new URL("__fixtures__/", import.meta.url));
const fixtures = fixturesIn(
  new Map(readdirSync(folder).map((file) => [file, readFileSync(`${folder}${file}`, "utf8")])),
);

const foundByName = new Map(fixtures.map((fixture) => [fixture.name, findingsOf(fixture)]));
const foundOf = (fixture: RuleFixture): readonly Finding[] => foundByName.get(fixture.name) ?? [];

describe.each(fixtures)("$name", (fixture) => {
  test("findings do not depend on the order of the document", () => {
    const reversed = { ...fixture, fabric: reversedFabric(fixture.fabric) };
    expect(findingsOf(reversed)).toEqual(foundOf(fixture));
  });

  test("only certain findings block, and every block has a fix or advice", () => {
    const own = foundOf(fixture);
    expect(own.filter(({ severity, certainty }) => severity === "block" && certainty !== "yes")).toEqual([]);
    expect(own.filter(({ certainty }) => certainty === "no")).toEqual([]);
    expect(
      own.filter(({ severity, fix, advice }) => severity === "block" && fix === undefined && advice === undefined),
    ).toEqual([]);
    expect(
      own.filter(
        ({ subjects, message }) => subjects.length === 0 || message === "" || /undefined|NaN|\[object/.test(message),
      ),
    ).toEqual([]);
  });
});

const isCertainBlock = ({ severity, certainty }: Finding): boolean => severity === "block" && certainty === "yes";
/** Identifies a block by its segment, gateway or VM. Its ports may differ, because unread ports hide some gaps. */
const blockKey = ({ rule, subjects }: Finding): string =>
  `${rule} ${subjects.find((subject) => !subject.includes("/")) ?? ""}`;

// Omits other variants of the fixtures, because they differ mainly in what is known.
const plain = fixtures.filter(({ name }) => /trigger$|near-miss$/.test(name));

test.each(plain)("$name: an unread port causes no additional certain block", (fixture) => {
  const before = new Set(foundOf(fixture).filter(isCertainBlock).map(blockKey));
  for (const fabric of withOneUnreadPort(fixture.fabric)) {
    const found = findingsOf(fixture, fabric).filter(isCertainBlock);
    expect(found.filter((finding) => !before.has(blockKey(finding)))).toEqual([]);
  }
});

function withOneUnreadPort(fabric: Fabric): readonly Fabric[] {
  return fabric.devices.flatMap((device) =>
    device.ports.map((port) => ({
      ...fabric,
      devices: fabric.devices.map((each) =>
        each === device
          ? {
              ...device,
              ports: device.ports.map((other) =>
                other === port ? { ...port, vlans: { kind: "unknown" as const, why: "no answer" } } : other,
              ),
            }
          : each,
      ),
    })),
  );
}

const fixable = fixtures.filter(
  (fixture) =>
    fixture.isTrigger && foundOf(fixture).some(({ rule, fix = [] }) => rule === fixture.rule && fix.length > 0),
);

test.each(fixable)("$name: the fix removes the finding", (fixture) => {
  const withFix = ({ rule, fix = [] }: Finding): boolean => rule === fixture.rule && fix.length > 0;
  const changes = foundOf(fixture)
    .filter(withFix)
    .flatMap(({ fix = [] }) => fix);
  expect(findingsOf(fixture, applyChanges(fixture.fabric, changes)).filter(withFix)).toEqual([]);
});

test("at least six rules have fixes", () => {
  expect(new Set(fixable.map(({ rule }) => rule)).size).toBeGreaterThanOrEqual(6);
});

/** A random network, the number of the target host, and the numbers of the unread ports. */
const drawnMove = fc.tuple(drawnNetwork, fc.nat(4), fc.array(fc.nat(30), { minLength: 1, maxLength: 3 }));

test("findings in random networks do not depend on the order of the document", async () => {
  await fc.assert(
    fc.property(drawnMove, ([fabric, host]) => {
      expect(foundIn(reversedFabric(fabric), host)).toEqual(foundIn(fabric, host));
    }),
    { numRuns: 60 },
  );
});

test("certain blocks in random networks with unread ports are also true with all ports read", async () => {
  await fc.assert(
    fc.property(drawnMove, ([fabric, host, unread]) => {
      const index = indexFabric(fabric);
      const partly = withUnreadPorts(fabric, unread);
      const read = [fabric, withOpenUplinks(fabric, partly)].flatMap((one) => foundIn(one, host));
      const before = new Set(read.filter(isCertainBlock).map(blockKey));
      const after = foundIn(partly, host).filter(isCertainBlock);
      const additional = after.filter((finding) => !before.has(blockKey(finding)));
      expect(additional.filter((finding) => !isCutOff(index, finding)).map(({ message }) => message)).toEqual([]);
    }),
    { numRuns: 100 },
  );
});

/** A host may use each cable that has an unread end, so a proven gap behind it blocks as if that end had all VLANs. */
function withOpenUplinks(fabric: Fabric, partly: Fabric): Fabric {
  const index = indexFabric(partly);
  const hosts = fabric.devices.filter(({ kind }) => kind === "host");
  const ends = hosts.flatMap(({ name }) => index.linksOf(name)).flatMap(({ near, far }) => [near, far]);
  const unread = new Set(ends.filter((end) => index.port(end)?.vlans.kind === "unknown").map(endName));
  const vlans = { kind: "trunk", trunks: "all" } as const;
  const devices = fabric.devices.map((device) => ({
    ...device,
    ports: device.ports.map((port) =>
      unread.has(endName({ device: device.name, port: port.name })) ? { ...port, vlans } : port,
    ),
  }));
  return { ...fabric, devices };
}

/** Unread ports may change the devices that a finding names, but these devices must really be disconnected. */
function isCutOff(index: FabricIndex, { rule, subjects, message }: Finding): boolean {
  const segment = subjects.find((subject) => index.segment(subject) !== undefined);
  const from = / from (?<names>[^;]+)$/.exec(message)?.groups?.["names"]?.split(/, | and /) ?? [];
  const disconnected = subjects.filter((subject) => index.device(subject)?.kind === "host");
  if (rule !== "vlan-path" || segment === undefined || from.length === 0 || disconnected.length === 0) return false;
  return disconnected.every((device) =>
    from.every((other) => segmentReach(index, segment, device, other).kind !== "reached"),
  );
}

function foundIn(fabric: Fabric, host: number): readonly Finding[] {
  const index = indexFabric(fabric);
  const hosts = fabric.devices
    .filter(({ kind }) => kind === "host")
    .map(({ name }) => name)
    .sort();
  return [...checkFabric(index), ...checkMoves(index, [{ endpoint: "vm0", target: hosts[host % hosts.length] ?? "" }])];
}

function withUnreadPorts(fabric: Fabric, numbers: readonly number[]): Fabric {
  let number = -1;
  const ports = fabric.devices.reduce((sum, device) => sum + device.ports.length, 0);
  const unread = new Set(numbers.map((each) => each % ports));
  return {
    ...fabric,
    devices: fabric.devices.map((device) => ({
      ...device,
      ports: device.ports.map((port) => {
        number += 1;
        return unread.has(number) ? { ...port, vlans: { kind: "unknown" as const, why: "no answer" } } : port;
      }),
    })),
  };
}

test("findings are sorted by severity, rule and subjects", () => {
  for (const { fabric, moves } of fixtures) {
    const index = indexFabric(fabric);
    for (const found of [checkFabric(index), checkMoves(index, moves)])
      expect(inOrder(found.toReversed())).toEqual(found);
  }
});

test("the effects of migrating an undescribed endpoint are unknown", () => {
  const [{ fabric } = { fabric: undefined }] = fixtures;
  if (fabric === undefined) throw new Error("there are no fixtures");
  const found = checkMoves(indexFabric(fabric), [{ endpoint: "nobody", target: "nowhere" }]);
  expect(found.map(({ severity, certainty, message }) => [severity, certainty, message])).toEqual([
    ["warn", "unknown", "the effects of migrating nobody to nowhere are unknown: nobody is not in the fabric document"],
  ]);
});

test("there are no findings for an empty batch, or for endpoints that are already on the target", () => {
  for (const { fabric } of fixtures) {
    const index = indexFabric(fabric);
    expect(checkMoves(index, [])).toEqual([]);
    expect(
      checkMoves(
        index,
        fabric.endpoints.map(({ name, device }) => ({ endpoint: name, target: device })),
      ),
    ).toEqual([]);
  }
});
