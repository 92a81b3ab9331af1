import { expect, it } from "vitest";
import { runCaptured } from "../access/fake-controller.fixture.ts";

const points: Readonly<Record<string, RegExp>> = {
  vlan: /has lost its network.*does not carry VLAN 40.*has migrated to barbara/,
  uplink:
    /Without Trunkline.*lost [3-9]\d %.*With Trunkline.*leaves\. With Trunkline, the other traffic lost \d % instead/,
  trombone: /a trombone.*The balancer has migrated app-01 to (?:ada|grace)/,
  night: /has emptied .*has woken/,
  failure: /with 5 VMs.*all run again.*rejoins/,
};

it("every story makes its point, also for the second time and in another order", async () => {
  const names = [...Object.keys(points), ...Object.keys(points).toReversed()];
  const { output } = await runCaptured(["demo", ...names, "--json"]);
  expect(JSON.parse(output)).not.toHaveProperty("error");
  const { stories } = JSON.parse(output) as { stories: { lines: string[] }[] };
  expect(stories.map(({ lines }) => lines.join(" "))).toEqual(
    names.map((name) => expect.stringMatching(points[name] ?? name)),
  );
});

it("an unknown story is refused", async () => {
  expect(await runCaptured(["demo", "vlan", "moon"])).toEqual({
    exitCode: 1,
    output: expect.stringContaining('no story "moon"'),
  });
});
