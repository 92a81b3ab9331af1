/** The controller hears of a new definition before a slow survey of the host shows it. */
import { expect, it } from "vitest";
import { assert, hostName } from "@trunkline/model";
import type { SimulatedCluster } from "@trunkline/simulator";
import { never, phasesOf } from "../failover/failover.fixture.ts";

const surveyDelaysMs = [0, 1_500];
/** Much shorter than the interval between two rounds without an event. */
const soonMs = 10_000;

function delaySurveys({ hooks }: SimulatedCluster, delayMs: number): void {
  hooks.onCall = ({ name, when }) => (name === "survey" && when === "before" ? { delayMs } : undefined);
}

it.each(surveyDelaysMs)("an old definition on another host holds no VM, if surveys take %i ms", async (delayMs) => {
  await phasesOf(async ({ cluster, clock, store, world }) => {
    const kept = await store.definitions.find(cluster.vm("web1").id);
    assert(kept !== undefined, "the definition is stored");
    const old = kept.xml.replace(/(<source file=.[^'"]+)/, "$1.old");
    expect(old).not.toBe(kept.xml);
    delaySurveys(cluster, delayMs);
    await world.hypervisor(hostName("h2")).define(old, never);
    await clock.sleep(soonMs, never);
    cluster.turnOff("h1");
    await clock.sleep(180_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(1);
  });
});

it.each(surveyDelaysMs)("the definition of a new VM is stored soon, if surveys take %i ms", async (delayMs) => {
  await phasesOf(async ({ cluster, clock, store }) => {
    delaySurveys(cluster, delayMs);
    const { id } = cluster.outsider.defineCopy("web1", "h2", "web2");
    await clock.sleep(soonMs, never);
    expect(await store.definitions.find(id)).toMatchObject({ name: "web2", host: "h2" });
  });
});
