import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { hostGroups } from "./host-groups.ts";
import type { TestPass } from "./host-groups.ts";

/**
 * Each letter is a host; the first runs the VMs. Equal letters share a VLAN. "-" has none, "d" sends into "a" but
 * receives nothing, and "m" only receives from "a".
 */
function play(wiring: string, { isTagged = true, overlaps = true } = {}) {
  const members = wiring
    .split("")
    .map((part, at) => ({ host: hostName(`h${at}`), part, vms: Number(at === 0), isTagged, wasMissing: false }));
  const passes: TestPass[] = [];
  let found = hostGroups(members, passes);
  while (found.nextSenders.length > 0 && passes.length < 5) {
    const senders = found.nextSenders;
    const heardBy = (to: (typeof members)[number]) =>
      members.filter(
        (from) =>
          from !== to &&
          senders.includes(from.host) &&
          from.part !== "-" &&
          from.part.replace("d", "a") === to.part.replace("m", "a"),
      );
    passes.push({
      senders,
      heard: new Map(members.map((to) => [to.host, heardBy(to).map(({ host }) => host)])),
      overlap: () => overlaps,
    });
    found = hostGroups(members, passes);
  }
  const {
    groups: [main = []],
    missing,
  } = found;
  const states = members.map(({ host }) =>
    missing.includes(host) ? "x" : main.length > 1 && main.includes(host) ? "+" : "?",
  );
  return { states: states.join(""), senders: passes.map(({ senders }) => senders.length) };
}

test.each([
  ["aa", "++"],
  ["a-", "?x"],
  ["aa-", "++x"],
  ["-aa", "x++"],
  ["daa", "x++"],
  ["aad", "++x"],
  ["---aaaaa", "xxx+++++"],
  ["aabbbbb", "++xxxxx"],
  ["abbbbba", "+xxxxx+"],
])("the wiring %s gives %s", (wiring, states) => {
  expect(play(wiring).states).toBe(states);
  expect(play(wiring, { isTagged: false }).states).toBe(states);
});

test("a host without a tag has to be heard as well", () => {
  expect(play("aam", { isTagged: false }).states).toBe("++x");
});

test("silence of a host that listened at another time proves nothing", () => {
  expect(play("aa-", { overlaps: false }).states).toBe("++?");
});

test("two of 50 healthy hosts send, in one pass", () => {
  expect(play("a".repeat(50)).senders).toEqual([2]);
});

test.each([
  ["no frame passes", false, true, true],
  ["no frame passes, and the senders were late", false, false, true],
  ["frames pass in one direction, and are lost in the other", true, true, true],
  ["frames pass in one direction, and the other sender was late", true, false, false],
])("the doubt about a host after one pass in which %s", (_case, isHeard, overlaps, isDoubtful) => {
  const [source, target] = [hostName("h0"), hostName("h1")];
  const members = [source, target].map((host, at) => ({ host, vms: 1 - at, isTagged: true, wasMissing: false }));
  const heard = new Map([
    [source, isHeard ? [target] : []],
    [target, []],
  ]);
  const { doubtful, nextSenders } = hostGroups(members, [
    { senders: [source, target], heard, overlap: () => overlaps },
  ]);
  expect(doubtful).toEqual(isDoubtful ? [target] : []);
  expect(nextSenders).not.toEqual([]);
});
