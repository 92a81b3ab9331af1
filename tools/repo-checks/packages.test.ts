import { expect, test } from "vitest";
import { importsOf } from "./imports.ts";
import { isTypeScript, readFiles } from "./repository.ts";
import { isInPackageSource, packageOf, wrongImportsOf, wrongDependenciesOf } from "./packages.ts";

const file = (path: string, text: string) => ({ path, text });

test("finds every form of import, but ignores comments, strings and Array.from", () => {
  const source = `
    import a from "a"; import type { B } from 'b'; import "c"; export * from "d"; export { e } from "e";
    const f = await import("f"); type G = import("g").G; const h = require("h"); await import(\`i\`);
    // import "no1"; /* from "no2" */ const text = 'import "no3"'; Array.from("no4"); const from = { import: "no5" };
  `;
  expect(importsOf(source).map(({ specifier }) => specifier)).toEqual(["a", "b", "c", "d", "e", "f", "g", "h", "i"]);
});

test("reports a forbidden import with file and line", () => {
  const wrong = (path: string, text: string) => wrongImportsOf(file(path, text));
  expect(wrong("packages/core/model/src/host.ts", `\nimport { x } from "@trunkline/fabric";`)).toEqual([
    "packages/core/model/src/host.ts:2: model must not import fabric",
  ]);
  expect(wrong("testing/lab/src/up.ts", `export * from "@trunkline/cli";`)).toHaveLength(1);
  expect(wrong("libraries/libvirt/src/xdr.ts", `import type { Vm } from "@trunkline/model";`)).toHaveLength(1);
  expect(wrong("packages/core/attic/src/box.ts", "")).toEqual([
    "packages/core/attic/src/box.ts: package attic has no row in tools/repo-checks/packages.ts",
  ]);
});

test("only the adapters can import libvirt and the Open vSwitch database", () => {
  const source = `import { connect } from "@trunkline/libvirt";`;
  expect(wrongImportsOf(file("packages/service/controller/src/moves/copy/effects.ts", source))).toHaveLength(1);
  expect(wrongImportsOf(file("packages/service/adapters/src/libvirt/hypervisor.ts", source))).toEqual([]);
});

test("tests of the controller may use the simulator, other packages of the service and their fixtures", () => {
  const source = `import "@trunkline/simulator"; import "../../../store/src/sqlite/store.fixture.ts";`;
  expect(wrongImportsOf(file("packages/service/controller/src/moves/effects.test.ts", source))).toEqual([]);
  expect(wrongImportsOf(file("packages/service/controller/src/moves/effects.ts", source))).toHaveLength(2);
});

test("relative imports must stay in their package, and other packages must be imported by name", () => {
  const path = "packages/interfaces/cli/src/lab/demo.ts";
  expect(wrongImportsOf(file(path, `import "../main.ts"; import "../../package.json";`))).toEqual([]);
  expect(wrongImportsOf(file(path, `import "../../../lab/src/index.ts";`))).toEqual([
    `${path}:1: the relative import of ../../../lab/src/index.ts leaves the package`,
  ]);
  expect(wrongImportsOf(file(path, `import "@trunkline/lab/src/up.ts";`))).toEqual([
    `${path}:1: @trunkline/lab/src/up.ts is an inner file: import @trunkline/lab`,
  ]);
  const records = `import "@trunkline/model/records";`;
  expect(wrongImportsOf(file("packages/interfaces/api/src/alarms.ts", records))).toEqual([]);
  expect(wrongImportsOf(file(path, records))).toHaveLength(1);
});

test("only tests and fixtures may import the test helpers of a package", () => {
  const source = `import "@trunkline/importers/testing";`;
  expect(wrongImportsOf(file("packages/offline/planning/src/estate-plan.test.ts", source))).toEqual([]);
  expect(wrongImportsOf(file("packages/offline/planning/src/estate-plan.ts", source))).toEqual([
    "packages/offline/planning/src/estate-plan.ts:1: only tests and fixtures may import @trunkline/importers/testing",
  ]);
  expect(wrongImportsOf(file("packages/core/model/src/host.test.ts", source))).toHaveLength(1);
});

test("dependencies in package.json follow the same rules", () => {
  const manifest = (dependencies: object) =>
    file("packages/core/fabric/package.json", JSON.stringify({ devDependencies: dependencies }));
  expect(wrongDependenciesOf(manifest({ "@trunkline/model": "0.1.0", yaml: "2.9.1" }))).toEqual([]);
  expect(wrongDependenciesOf(manifest({ "@trunkline/ports": "0.1.0" }))).toEqual([
    "packages/core/fabric/package.json: fabric must not import ports",
  ]);
});

test("the packages of the repository follow the rules", () => {
  const sources = readFiles((path) => isInPackageSource(path) && isTypeScript(path));
  const manifests = readFiles((path) => path.endsWith(`/${packageOf(path)}/package.json`));
  expect(sources.length).toBeGreaterThanOrEqual(manifests.length);
  expect(manifests.length).toBeGreaterThan(0);
  expect([...sources.flatMap(wrongImportsOf), ...manifests.flatMap(wrongDependenciesOf)]).toEqual([]);
});
