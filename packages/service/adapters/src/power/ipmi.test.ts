/** Tests the IPMI power control with a program that prints the output of different ipmitool releases. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { isSameMachine } from "@trunkline/ports";
import { IpmiControl } from "./ipmi.ts";

const never = new AbortController().signal;
const host = hostName("kvm1");
const hostUuid = "4c4c4544-0042-3510-8054-b7c04f4a3232";
const otherUuid = "4c4c4544-0051-4210-8033-c4c04f573532";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-ipmi-"));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** @param guid output of `mc guid dump`, or undefined if the controller refuses the command. */
function control(guid: string | undefined): IpmiControl {
  const program = join(folder, "ipmitool");
  const answer = guid === undefined ? "exit 1" : `printf '%s\\n' '${guid}'`;
  const script = `#!/bin/sh
case "$*" in
  *"chassis power status") echo "Chassis Power is on" ;;
  *"mc guid dump") ${answer} ;;
  *) exit 1 ;;
esac
`;
  writeFileSync(program, script, { mode: 0o700 });
  const access = { method: "ipmi", address: "127.0.0.1", via: ["env", `PATH=${folder}:/usr/bin:/bin`] } as const;
  return new IpmiControl(host, access, () => ({ user: "trunkline", password: "geheim-7" }));
}

const of1818 = (uuid: string): string => `System GUID  : ${uuid}\nTimestamp    : 07/21/2010 04:22:52`;

it.each([
  ["1.8.19", "System GUID   : 4C4C4544004235108054B7C04F4A3232"],
  ["1.8.18", of1818("44454c4c-4200-1035-8054-b7c04f4a3232")],
  ["1.8.18, from a controller that stores the UUID as SMBIOS does", of1818(hostUuid)],
])("reads the UUID of the controller's machine with ipmitool %s", async (_, guid) => {
  const { state, machineUuid = "" } = await control(guid).read(never);
  expect([state, isSameMachine(machineUuid, hostUuid)]).toEqual(["on", true]);
  expect(await control(guid).check(never, hostUuid)).toMatchObject([
    { rule: "power-answers", severity: "pass", message: expect.stringContaining("UUID matches") },
  ]);
});

it("blocks a controller that belongs to another machine, with all ipmitool releases", async () => {
  for (const guid of [of1818(otherUuid), `System GUID   : ${otherUuid.replaceAll("-", "").toUpperCase()}`])
    expect(await control(guid).check(never, hostUuid)).toMatchObject([{ rule: "power-identity", severity: "block" }]);
});

it.each([
  ["refuses to report a UUID", undefined],
  ["reports only zeros", of1818("00000000-0000-0000-0000-000000000000")],
  ["reports the default UUID of its board", of1818("03000200-0400-0500-0006-000700080009")],
])("warns about a controller that %s", async (_, guid) => {
  expect(await control(guid).read(never)).toEqual({ state: "on", isUnidentified: true });
  const checks = await control(guid).check(never, hostUuid);
  expect(checks.map(({ severity }) => severity)).toEqual(["pass", "warn"]);
  expect(checks[1]?.message).toContain("does not report which machine it belongs to");
});
