import { expect, it } from "vitest";
import { runCaptured, runWithController } from "../../access/fake-controller.fixture.ts";

it.each([
  ["add kvm1 --wake-on-lan 52:54:00:12:34:56 --broadcast 10.0.0.255", 0, ["POST /api/v1/hosts/kvm1/power-controls"]],
  ["add kvm1 --wake-on-lan 52:54:00:12:34:56", 2, []],
  ["add kvm1 --ipmi bmc --redfish https://bmc --user u", 2, []],
  ["remove kvm1 suspend", 2, []],
])("power-control %s", async (line, exitCode, expected) => {
  const requests: string[] = [];
  const result = await runWithController(["power-control", ...line.split(" ")], (request) => {
    requests.push(request);
    return { checks: [] };
  });
  expect(requests).toEqual(expected);
  expect(result).toMatchObject({ exitCode });
});

it.each(["power-account list", "switch remove sw1", "store backup file", "lab list"])(
  "%s refuses --server",
  async (line) => {
    expect(await runCaptured([...line.split(" "), "--server", "http://127.0.0.1:1"])).toEqual({
      exitCode: 2,
      output: expect.stringContaining("cannot use --server"),
    });
  },
);
