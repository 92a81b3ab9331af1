import { tmpdir } from "node:os";
import { describe, expect, it } from "vitest";
import type { Finding } from "./finding.ts";
import { findingsText } from "./findings-text.ts";
import { loginFindings } from "./state.ts";

const unreachable: Finding = { area: "hosts", name: "kvm1", state: "missing", isNeeded: true, message: "no login" };
const verdict = (findings: readonly Finding[]): string | undefined => findingsText(findings).split("\n").at(-1);

describe("the verdict about a host that cannot be reached", () => {
  it("says that migrations will not work", () => {
    expect(verdict([unreachable])).toBe("migrations will not work until this is fixed: kvm1");
  });

  it("is limited to the user if the controller logs in as another user", () => {
    expect(verdict([...loginFindings(tmpdir(), -1), unreachable])).toBe(
      "these checks fail for your user: kvm1; repeat them as the controller's user",
    );
  });
});

it("passed checks and the details of the lab appear only in verbose output", () => {
  const findings: readonly Finding[] = [
    unreachable,
    { ...unreachable, name: "kvm2", state: "ok", message: "answers" },
    { area: "lab", name: "qemu", state: "missing", isNeeded: false, message: "not installed" },
  ];
  expect(findingsText(findings)).toMatch(
    /no login\n\n1 of 3 checks pass.*\nmissing here, but needed only by trunkline lab: qemu\n/,
  );
  expect(findingsText(findings, true)).toMatch(/no login[^]*answers[^]*not installed/);
});
