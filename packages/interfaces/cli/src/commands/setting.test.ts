import { expect, it } from "vitest";
import { runWithController } from "../access/fake-controller.fixture.ts";

it.each([
  ["failover.firstVms", true],
  ["failover.monitoredVms", false],
])("`setting set %s` warns only of its own names that match nothing: %s", async (path, warns) => {
  const alarm = { id: "name-unmatched:setting failover.firstVms dsn", title: "no VM matches dsn" };
  const { output } = await runWithController(["setting", "set", path, "[dsn]", "--json"], (request) =>
    request.includes("/alarms") ? { items: [alarm] } : { path, value: ["dsn"] },
  );
  expect(output.includes(alarm.title)).toBe(warns);
});
