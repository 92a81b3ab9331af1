import { readFileSync } from "node:fs";
import { propertiesOf, rulesWith } from "@trunkline/model";
import type { CheckResult, CheckRule } from "@trunkline/model";
import { expect, it } from "vitest";
import { acceptBlocks } from "./accepted.ts";

const result = (rule: CheckRule, severity: CheckResult["severity"]): CheckResult => ({
  rule,
  severity,
  subject: "web1",
  message: "it is so",
});

it("an accepted block becomes a warning with the name of the user, after all blocks", () => {
  const judged = acceptBlocks([result("tpm", "block"), result("snapshots", "block")], { accept: ["tpm"] }, "ada");
  expect(judged).toMatchObject([
    { rule: "snapshots", severity: "block", message: "it is so" },
    { rule: "tpm", severity: "warn", message: "it is so; accepted by ada" },
  ]);
});

it("a finding that arose after the request is not accepted", () => {
  const later = { ...result("tpm", "block"), subject: "web2" };
  const consent = { accept: ["tpm"], accepted: [{ rule: "tpm", subject: "web1" }] } as const;
  expect(acceptBlocks([result("tpm", "block"), later], consent, "ada")).toMatchObject([
    { subject: "web2", severity: "block" },
    { subject: "web1", severity: "warn", isAccepted: true },
  ]);
});

it("the risk that a VM runs twice cannot be accepted", () => {
  const [judged] = acceptBlocks([result("vm-location", "block")], { accept: ["vm-location"] }, "ada");
  expect(judged).toMatchObject({ severity: "block", message: "it is so; this cannot be accepted" });
});

it("checks that do not block stay unchanged", () => {
  const checks = [result("tpm", "unknown"), result("tpm", "pass")];
  expect(acceptBlocks(checks, { accept: ["tpm"] }, "ada")).toEqual(checks);
});

it("the manual lists the rules that cannot be accepted", () => {
  const page = readFileSync(new URL("../../../../../docs/reference/checks.md", import.meta.url), "utf8");
  const [, list = ""] = /the migration's record keeps\. (.*?) cannot be accepted/s.exec(page) ?? [];
  expect([...list.matchAll(/`([^`]+)`/g)].map(([, rule]) => rule ?? "").toSorted()).toEqual(rulesWith("binding"));
});

it("the manual lists the rules that block if their result is unknown", () => {
  const page = readFileSync(new URL("../../../../../docs/reference/checks.md", import.meta.url), "utf8");
  const [, list = ""] = /an error would destroy data: (.*?)\. /s.exec(page) ?? [];
  const all = (["acceptable", "held", "binding"] as const).flatMap(rulesWith);
  const blocking = all.filter((rule) => propertiesOf(rule).unknown === "blocks");
  expect([...list.matchAll(/`([^`]+)`/g)].map(([, rule]) => rule ?? "").toSorted()).toEqual(blocking.toSorted());
});
