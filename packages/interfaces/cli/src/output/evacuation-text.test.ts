import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import { enteredText, exitedText } from "./evacuation-text.ts";
import { terminalText } from "./lines.ts";

it("the text of a stuck evacuation names the VM that could not leave, the reason, and the next commands", () => {
  const control = {
    vm: vmId("2b1e7c0a-5d0f-4b6e-9a53-0c7d3f1e8a42"),
    name: "control",
    why: "Trunkline runs in control",
  };
  const text = terminalText(
    enteredText({
      host: hostName("h1"),
      requestedBy: "ann",
      requestedAt: "2026-01-01T00:00:00.000Z",
      state: "stuck",
      vms: [{ ...control, state: "stuck", target: null, attempts: 0, move: null }],
    }),
  );
  expect(text).toContain("control: Trunkline runs in control");
  expect(text).toContain("trunkline host maintenance enter h1");
  expect(text).toContain("trunkline host maintenance exit h1");
});

const web = { vm: vmId("2b1e7c0a-5d0f-4b6e-9a53-0c7d3f1e8a43"), name: "web" };

it("the text of a finished evacuation ends with the command that brings the VMs back", () => {
  const text = terminalText(
    enteredText({
      host: hostName("h1"),
      requestedBy: "ann",
      requestedAt: "2026-01-01T00:00:00.000Z",
      state: "done",
      vms: [{ ...web, state: "moved", target: hostName("h2"), attempts: 1, move: null, why: null }],
    }),
  );
  expect(text).toMatch(/trunkline host maintenance exit h1 --return$/);
});

it("the end of maintenance names the VMs that are still away", () => {
  const status = { host: hostName("h1"), returning: null };
  expect(terminalText(exitedText({ ...status, away: [] }))).toBe("h1 accepts VMs again");
  expect(terminalText(exitedText({ ...status, away: [{ ...web, host: hostName("h2") }] }))).toMatch(
    /: web\n.* exit h1 --return$/,
  );
});
