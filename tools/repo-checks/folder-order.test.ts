import { expect, test } from "vitest";
import { backwardImportsOf } from "./folder-order.ts";
import { isTypeScript, readFiles } from "./repository.ts";

const root = "packages/service/controller/src";
const found = (path: string, text: string) => backwardImportsOf({ path: `${root}/${path}`, text });

test("a folder may import earlier folders, its own files and packages", () => {
  const text = `import "../../hosts/collector.ts"; import "../report.ts"; import "../../limits.ts"; import "zod";`;
  expect(found("moves/verify/reach.ts", text)).toEqual([]);
  expect(found("service.ts", `import "./alarms/alarm-list.ts"; import "./service-options.ts";`)).toEqual([]);
});

test("reports the import of a later folder or of the wiring, also for a type", () => {
  expect(found("hosts/collector.ts", `\nimport type { MoveQueue } from "../moves/move-queue.ts";`)).toEqual([
    `${root}/hosts/collector.ts:2: hosts must not import moves, which comes later`,
  ]);
  expect(found("alarms/alarm-list.ts", `await import("../service.ts");`)).toHaveLength(1);
  expect(found("limits.ts", `export * from "./hosts/limits.ts";`)).toHaveLength(1);
});

test("reports a folder without a place in the order", () => {
  expect(found("attic/box.ts", "")).toEqual([
    `${root}/attic/box.ts: the folder attic has no place in tools/repo-checks/folder-order.ts`,
  ]);
});

test("the folders of fabric have their own order", () => {
  const text = `import "../findings/check.ts"; import "../ports.ts";`;
  expect(backwardImportsOf({ path: "packages/core/fabric/src/path/step.ts", text })).toHaveLength(1);
});

test("tests and fixtures may import every folder", () => {
  for (const path of ["hosts/collector.test.ts", "hosts/hosts.fixture.ts"])
    expect(found(path, `import "../service.ts";`)).toEqual([]);
});

test.each(["controller", "fabric"])("no import between the folders of %s points backwards", (name) => {
  const sources = readFiles((path) => path.includes(`/${name}/src/`) && isTypeScript(path));
  expect(sources.length).toBeGreaterThan(0);
  expect(sources.flatMap(backwardImportsOf)).toEqual([]);
});
