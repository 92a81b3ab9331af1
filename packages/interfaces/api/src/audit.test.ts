import { expect, it } from "vitest";
import { vmId } from "@trunkline/model";
import { actionTitle, auditTarget } from "./action-titles.ts";
import { subjectParts } from "./audit.ts";

const one = { id: vmId("11111111-1111-4111-8111-111111111111"), name: "web-01" };
const other = { id: vmId("22222222-2222-4222-8222-222222222222"), name: "db 02" };

it("replaces each UUID in the subject with its VM", () => {
  expect(subjectParts({ subject: `${other.id} h2 ${one.id} serial opened`, vms: [one, other] })).toEqual([
    other,
    " h2 ",
    one,
    " serial opened",
  ]);
  expect(subjectParts({ subject: one.id.toUpperCase(), vms: [one] })).toEqual([one]);
});

it("keeps a subject without VM names unchanged", () => {
  expect(subjectParts({ subject: `${one.id} h2` })).toEqual([`${one.id} h2`]);
  expect(subjectParts({ subject: "" })).toEqual([]);
});

it("separates the action from its target", () => {
  const split = (action: string, subject: string): readonly unknown[] => {
    const { verb, target } = auditTarget({ action, subject });
    return [actionTitle(action, verb), target];
  };
  expect(split("vms.power", `${one.id} reboot`)).toEqual(["Reboot", one.id]);
  expect(split("bulk.create", "start 2 VMs a b")).toEqual(["Start several VMs", "2 VMs a b"]);
  expect(split("users.add", "reboot")).toEqual(["Add user", "reboot"]);
});
