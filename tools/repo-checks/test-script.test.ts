import {
  accessSync,
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { makeMachine, type FakeMachine } from "./fake-machine.ts";
import { repositoryRoot } from "./repository.ts";

/**
 * Tests ./test with fake tools. The file `breaks` lists static tools that fail. unit.json, web.json and lab.json are
 * the reports of the Vitest projects.
 */
const npx = `
shift
# Two projects run at the same time, and bash writes a long line in parts.
{ flock 1; echo "npx $*"; } >>"$FAKE/log"
case "$*" in
  "vitest list"*) for argument; do :; done; cp "$FAKE/list.json" "\${argument#--json=}" ;;
  *vitest*)
    for argument; do
      case $argument in --outputFile.json=*) cp "$FAKE/$4.json" "\${argument#*=}" ;; esac
    done
    exit "$(cat "$FAKE/$4.exit")" ;;
  *) ! grep -qxF "$1" "$FAKE/breaks" ;;
esac`;

/** Benchmarks print the file `bench` and return the exit code in `bench.exit`. Other Node.js programs are real. */
const node = `
case "$*" in
  --version) echo v26.0.0 ;;
  *testing/bench/src/main.ts*) cat "$FAKE/bench"; exit "$(cat "$FAKE/bench.exit")" ;;
  *" simulate "*) shift; echo "$*" >>"$FAKE/log"; ! grep -qxF "seed $4" "$FAKE/breaks" ;;
  *" lab down") echo "lab down $3" >>"$FAKE/log" ;;
  *) exec ${process.execPath} "$@" ;;
esac`;

let machine: FakeMachine;
beforeEach(() => {
  machine = makeMachine();
  const { repository } = machine;
  cpSync(join(repositoryRoot, "test"), join(repository, "test"));
  mkdirSync(join(repository, "tools/release"));
  for (const name of ["try", "try-debian", "try-image", "try-libraries", "try-rpm"])
    writeFileSync(join(repository, "tools/release", name), "#!/bin/sh\nexit 0\n", { mode: 0o755 });
  for (const name of ["tools/repo-checks", "tools/long-tests", "node_modules"])
    symlinkSync(join(repositoryRoot, name), join(repository, name));
  writeFileSync(join(repository, "package-lock.json"), "{}");
  for (const name of ["packages.list", "release.list"])
    writeFileSync(join(repository, "tools/install", name), "tgt tgtd # why\n");
  utimesSync(join(repository, "package-lock.json"), 0, 0);
  machine.command("npx", npx);
  machine.command("node", node);
  // At idle priority, these tests would starve beside the others.
  machine.command("chrt", '{ echo 0 >/proc/self/autogroup; } 2>/dev/null; shift 2; exec "$@"');
  machine.command("git", "case $3 in describe) echo abc123 ;; diff) printf docs/start.md ;; esac");
  machine.command("tgtd", "exit 0");
  machine.command("chromium", "exit 0");
  machine.set(
    "installed",
    "tgt",
    "chromium",
    "zsh",
    "fish",
    "ansible-core",
    "prometheus",
    "shellcheck",
    "pyflakes3",
    "mypy",
  );
  machine.set("breaks");
  setBench(0, "holds   ratio");
  setReport("unit", 0, "passed", "passed", "skipped");
  setReport("web", 0, "passed");
  setReport("lab", 0, "passed");
  machine.set("list.json", JSON.stringify([{ name: "a" }, { name: "b" }]));
});
afterEach(() => machine.remove());

function setReport(project: string, exitCode: number, ...statuses: readonly string[]): void {
  const assertionResults = statuses.map((status) => ({ status }));
  const status = statuses.includes("failed") ? "failed" : "passed";
  machine.set(`${project}.json`, JSON.stringify({ testResults: [{ status, assertionResults }] }));
  machine.set(`${project}.exit`, String(exitCode));
}

function setBench(exitCode: number, output: string): void {
  machine.set("bench", output);
  machine.set("bench.exit", String(exitCode));
}

function runTest(...parts: readonly string[]) {
  const ran = machine.run(`"$root/test" ${parts.join(" ")}`);
  return { ...ran, lastLine: ran.stdout.trimEnd().split("\n").at(-1) };
}

test("a successful run sums the tests of all projects", () => {
  expect(runTest()).toMatchObject({ exitCode: 0, lastLine: "tests: 4 passed, 0 failed, 1 skipped" });
});

test("continuous integration runs each test file in one of two shares, all packages and the benchmarks", () => {
  cpSync(join(repositoryRoot, ".ci"), join(machine.repository, ".ci"), { recursive: true });
  expect(machine.run('"$root/.ci/run"').stdout).toMatch(/^tests: 19 passed, 0 failed, 2 skipped$/m);
  for (const project of ["unit", "web", "lab"]) {
    const runs = machine.lines("log").filter((line) => line.includes(`--project ${project}`));
    const [naming = "", excluding = ""] = project === "unit" ? runs.toReversed() : runs;
    const named: readonly string[] = naming.match(/(?<= )[a-z-]+\/\S+/g) ?? [];
    const excluded = excluding.match(/(?<=--exclude=)[^ *]+/g)?.filter((path) => !naming.includes(`--exclude=${path}`));
    expect(excluded).toEqual(named);
    expect(named.filter((path) => !existsSync(join(repositoryRoot, path)))).toEqual([]);
  }
});

test.each([
  ["./test", "*main-commands.lab.test.ts*) [[ $* == *--exclude=testing/end-to-end/src/main-commands* ]] || exit 1"],
  ["./test rest", "*oxlint*) exit 1"],
])("continuous integration installs once, runs everything and fails if %s fails", (_, failure) => {
  cpSync(join(repositoryRoot, ".ci"), join(machine.repository, ".ci"), { recursive: true });
  machine.command("npx", `case "$*" in ${failure} ;; esac${npx}`);
  const { exitCode, stdout } = machine.run('"$root/.ci/run"');
  expect([exitCode, stdout.split("\n").at(-2)]).toEqual([1, "tests: 18 passed, 1 failed, 2 skipped"]);
  expect(machine.lines("log").filter((line) => line.startsWith("npm ci"))).toHaveLength(1);
});

test("prints the output of a stage only if it fails or on request, but always a missed target", () => {
  setBench(3, "figures\nmissed  ratio");
  expect(runTest("bench").stdout).toMatch(/^-- bench start .* passed, \d+ s\nmissed {2}ratio\n--/m);
  expect(runTest("--verbose", "bench").stdout).toContain("figures");
  setBench(1, "figures");
  expect(runTest("bench").stdout).toContain("figures");
});

test("ignores exceeded speed limits of benchmarks, but not wrong results and errors", () => {
  setBench(3, "missed  ratio");
  expect(runTest("bench")).toMatchObject({ exitCode: 0, lastLine: "tests: 3 passed, 0 failed, 0 skipped" });
  setBench(1, "BROKEN  events lost");
  expect(runTest("bench")).toMatchObject({ exitCode: 1, lastLine: "tests: 0 passed, 3 failed, 0 skipped" });
});

test("runs all stages after a failure and returns an error code", () => {
  machine.set("breaks", "tsc", "oxlint", "oxfmt", "knip");
  setReport("unit", 1, "passed", "failed", "failed");
  expect(runTest("static", "unit", "web", "lab")).toMatchObject({
    exitCode: 1,
    lastLine: "tests: 3 passed, 7 failed, 0 skipped",
  });
  expect(machine.lines("log").map((line) => line.split(" ").slice(1, 2).join())).toEqual([
    "run",
    "tsc",
    "oxlint",
    "oxfmt",
    "knip",
    "knip",
    "vitest",
    "vitest",
    "vitest",
  ]);
});

test("uses Vitest's exit code if its report contains no failure", () => {
  setReport("unit", 1, "passed");
  expect(runTest("unit")).toMatchObject({ exitCode: 1, lastLine: "tests: 1 passed, 1 failed, 0 skipped" });
});

test("counts the failures of browser tests that run beside the lab tests", () => {
  setReport("web", 1, "passed");
  setReport("lab", 1, "passed", "failed");
  expect(runTest("web", "lab")).toMatchObject({ exitCode: 1, lastLine: "tests: 2 passed, 2 failed, 0 skipped" });
});

test("counts a failure if the tests cannot be counted", () => {
  machine.command("node", `if [ "$1" = --version ]; then echo v26.0.0; else exit 1; fi`);
  expect(runTest("unit")).toMatchObject({ exitCode: 1, lastLine: "tests: 0 passed, 1 failed, 0 skipped" });
});

test("runs long tests only on request", () => {
  const words = () => machine.lines("log").filter((line) => line.includes("vitest run"));
  runTest("web", "lab");
  expect(words()).toEqual([
    expect.stringContaining(" --exclude=testing/end-to-end/src/faults.lab.test.ts"),
    expect.stringContaining(" --exclude=testing/end-to-end/src/faults.lab.test.ts"),
  ]);
});

test("lists the long parts without installing anything, and runs only the named ones", () => {
  const { exitCode, stdout } = runTest("long", "--list");
  expect({ exitCode, log: machine.lines("log") }).toEqual({ exitCode: 0, log: [] });
  expect(stdout).toMatch(/^faults +failures during a migration \[core\]$/m);
  expect(runTest("long", "--changed", "HEAD", "--list").stdout).toMatch(/^manual .*\n$/);
  expect(runTest("long", "faults")).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^faults +abc123 +\d+ +\d+ s +1 passed$/m),
    lastLine: "tests: 1 passed, 0 failed, 0 skipped",
  });
  expect(machine.lines("log").filter((line) => /vitest run|simulate/.test(line))).toEqual([
    expect.stringMatching(/--project lab .*json testing\/end-to-end\/src\/faults.lab.test.ts$/),
  ]);
  expect(runTest("long", "everything")).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("long --list") });
});

test("checks types, lint and the tests beside a changed file, and replays the failed seeds of its subject", () => {
  const changed = "packages/core/migration/src/settle/settle.ts";
  machine.command("git", `case "$3 $5" in diff*) printf ${changed} ;; *--cached) exec /usr/bin/git "$@" ;; esac`);
  expect(runTest("changed").exitCode).toBe(0);
  expect(machine.lines("log")).toEqual(
    expect.arrayContaining([
      "npx tsc -b",
      `npx oxlint --type-aware --deny-warnings ${changed}`,
      expect.stringMatching(/vitest run --project unit .* \S+\/settle\/settle.test.ts$/),
      "simulate crash-anywhere --seed 211 --seeds 2 --within 0",
    ]),
  );
  machine.set("breaks", "tsc", "oxlint");
  setReport("unit", 1, "failed");
  expect(runTest("changed")).toMatchObject({ exitCode: 1, lastLine: expect.stringContaining(" 3 failed") });
});

test("all long parts together run each listed file", () => {
  const list = readFileSync(join(repositoryRoot, "tools/long-tests/long-tests.list"), "utf8");
  const filesIn = (text: string) => text.match(/\S+\.test\.ts/g)?.toSorted();
  expect(machine.run('"$root/test" long', { TRUNKLINE_MINUTES: "0" }).exitCode).toBe(0);
  expect(filesIn(machine.lines("log").join("\n"))).toEqual(filesIn(list));
});

test("crash runs replay failed seeds, and draw different seeds on each processor", () => {
  machine.set("breaks", "seed 211");
  const { exitCode, stdout } = runTest("long", "crash-anywhere");
  expect([exitCode, stdout]).toEqual([
    1,
    expect.stringContaining("FAILED trunkline simulate crash-anywhere --seed 211 "),
  ]);
  expect(new Set(machine.lines("log").filter((line) => /--within [1-9]/.test(line))).size).toBe(availableParallelism());
});

test("holds the lock of the machine while a lab runs, and passes the failed seeds", () => {
  const isFree = 'flock --nonblock "$TRUNKLINE_SYSTEM_ROOT/tmp/trunkline-labs.lock" true';
  machine.command("npx", `${isFree} || echo "locked, $TRUNKLINE_REPLAY"${npx}`);
  expect(runTest("long", "whole-vm").stdout).toMatch(/^locked, .*577538221:r4v4/m);
  expect(machine.run(isFree).exitCode).toBe(0);
});

test.each([
  ["passed", ["uses", "uses", "down"]],
  ["failed", ["uses", "down", "uses", "down"]],
])("files that have %s and their shared lab: %j", (status, expected) => {
  setReport("lab", 0, status);
  machine.command("npx", `echo "lab uses $TRUNKLINE_COMPLETE_LAB" >>"$FAKE/log"${npx}`);
  runTest("long", "lvm", "cpu-limits");
  expect(machine.lines("log").flatMap((line) => /^lab (\w+) shared\d+$/.exec(line)?.[1] ?? [])).toEqual(expected);
});

test("without root, skips, counts and explains only the lab tests", () => {
  machine.set("uid", "1000");
  const { exitCode, stdout, lastLine } = runTest("lab", "bench");
  expect({ exitCode, lastLine }).toEqual({ exitCode: 0, lastLine: "tests: 3 passed, 0 failed, 2 skipped" });
  expect(stdout).toMatch(/^-- vitest lab: SKIPPED, it needs root/m);
});

test("without a browser, skips and counts the tests of the web interface, and runs the lab tests", () => {
  machine.set("installed", "tgt");
  machine.set("known");
  machine.command("chromium", undefined);
  const { exitCode, stdout, lastLine } = runTest("web", "lab");
  expect({ exitCode, lastLine }).toEqual({ exitCode: 0, lastLine: "tests: 1 passed, 0 failed, 2 skipped" });
  expect(stdout).toMatch(/^-- vitest web: SKIPPED, chromium is missing/m);
});

test("skips the lab tests if packages cannot be installed, and stops if their installation fails", () => {
  machine.set("installed");
  machine.set("uid", "1000");
  expect(runTest("unit", "lab")).toMatchObject({ exitCode: 0, lastLine: "tests: 2 passed, 0 failed, 3 skipped" });
  machine.set("uid", "0");
  machine.set("known", "tgt");
  machine.set("fails");
  const { exitCode, stdout } = runTest("unit", "lab");
  expect(exitCode).toBe(1);
  expect(stdout).not.toMatch(/^tests:/m);
});

test("runs a single part and installs only its packages", () => {
  machine.set("installed");
  expect(runTest("static").lastLine).toBe("tests: 5 passed, 0 failed, 0 skipped");
  expect(runTest("unit").lastLine).toBe("tests: 2 passed, 0 failed, 1 skipped");
  expect(machine.lines("log").filter((line) => line.startsWith("apt-get"))).toEqual([]);
  expect(runTest("everything").exitCode).toBe(2);
});

test("the scripts are executable", () => {
  for (const name of ["quickstart", "test", ".ci/run", "trunkline", "tools/install/apt-as-root"]) {
    expect(() => accessSync(join(repositoryRoot, name), constants.X_OK)).not.toThrow();
  }
});
