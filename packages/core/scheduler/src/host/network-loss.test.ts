import { hostName, calendar } from "@trunkline/model";
import type { NetworkLoss } from "@trunkline/model";
import { expect, it } from "vitest";
import { isLasting, nextNetworkLoss, whyNotEmptied } from "./network-loss.ts";
import type { BridgeLinks } from "./network-loss.ts";

const host = hostName("kvm1");
const at = (second: number): string => new Date(1_800_000_000_000 + second * 1_000).toISOString();
const moment = (second: number) => ({ at: at(second), timeline: calendar });
const bridge = (name: string, hasLink: boolean, hasVms = true): BridgeLinks => ({ name, hasLink, hasVms });

function play(readings: readonly (readonly [second: number, ...bridges: BridgeLinks[]])[]): readonly string[] {
  let loss: NetworkLoss | undefined;
  return readings.map(([second, ...bridges]) => {
    loss = nextNetworkLoss(loss, { host, bridges }, moment(second));
    if (loss === undefined) return "works";
    return loss.worksSince === null
      ? `${loss.bridges.join()} ${isLasting(loss, moment(second)) ? "lost" : "?"}`
      : "back";
  });
}

it("a VM network is lost after 15 seconds without a link, and works after five minutes with one", () => {
  expect(
    play([
      [0, bridge("br0", true), bridge("br1", true)],
      [10, bridge("br0", true), bridge("br1", false)],
      [20, bridge("br0", true), bridge("br1", false)],
      [30, bridge("br0", true), bridge("br1", false)],
      // The VMs have left, and the bridge still has no link.
      [90, bridge("br0", true), bridge("br1", false, false)],
      [100, bridge("br0", true), bridge("br1", true, false)],
      [390, bridge("br0", true), bridge("br1", true, false)],
      [400, bridge("br0", true), bridge("br1", true, false)],
    ]),
  ).toEqual(["works", "br1 ?", "br1 ?", "br1 lost", "br1 lost", "back", "back", "works"]);
});

it("a short loss and a bridge that no VM uses change nothing", () => {
  expect(
    play([
      [0, bridge("br0", false), bridge("spare", false, false)],
      [10, bridge("br0", true), bridge("spare", false, false)],
      [300, bridge("br0", true), bridge("spare", false, false)],
    ]),
  ).toEqual(["br0 ?", "works", "works"]);
});

it("hosts keep their VMs if most of them have lost their network, or if automation is off or paused", () => {
  const lost = (name: string): NetworkLoss => ({
    host: hostName(name),
    bridges: ["br0"],
    since: at(0),
    worksSince: null,
  });
  const may = { isEnabled: true, isPaused: false };
  expect(whyNotEmptied([lost("a")], 2, may)).toBeNull();
  expect(whyNotEmptied([lost("a"), lost("b")], 3, may)).toMatch(/most hosts/);
  expect(whyNotEmptied([lost("a"), { ...lost("b"), worksSince: at(1) }], 3, may)).toBeNull();
  expect(whyNotEmptied([lost("a")], 2, { ...may, isPaused: true })).toMatch(/paused/);
  expect(whyNotEmptied([lost("a")], 2, { ...may, isEnabled: false })).toMatch(/emptyCutOffHosts/);
});
