import { expect, it } from "vitest";
import { controllerVm } from "./controller-vm.ts";
import { facts } from "./facts.fixture.ts";

it("the fix for a target without peerUri names the VM to migrate", () => {
  const [result] = controllerVm(facts({ controllerVm: { hasPeerUri: false, isLocked: true } }));
  expect(result?.fix).toContain("or migrate web1 with Trunkline on another machine");
});
