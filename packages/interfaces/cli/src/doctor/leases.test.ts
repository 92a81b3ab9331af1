import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { leaseQuestions } from "./leases.ts";

it("reports each host with a lease, and why its lease would prove nothing", async () => {
  const clock = new VirtualClock();
  const size = { memoryMiB: 1_024, cpuThreads: 1 };
  const hosts = [
    { name: "h1", lease: {}, ...size },
    { name: "h2", lease: { hasWatchdog: false }, ...size },
    { name: "h3", ...size },
  ] as const;
  const cluster = new SimulatedCluster({ hosts, ...oneSwitch(["h1", "h2", "h3"], 1e9), vms: [], seed: 1, clock });
  const questions = leaseQuestions(cluster.connect("doctor").world);
  const findings = await clock.run(
    Promise.all(questions.map(async ({ ask }) => await ask(new AbortController().signal))),
  );
  expect(findings.flat().map(({ name, state, message }) => `${name} ${state}: ${message}`)).toEqual([
    "h1 lease ok: its lease in /srv/leases would prove within 160 s that it is off",
    "h2 lease missing: sanlock runs without a watchdog (option -w 0)",
  ]);
});
