import { join } from "node:path";
import { defineConfig } from "vitest/config";

// Public recordings that the repository may not contain. See CONTRIBUTING.md.
process.env["TRUNKLINE_SHARED"] ??= join(import.meta.dirname, "../shared");

/**
 * Three projects: `unit` needs only Node. `web` needs Chromium and builds the web interface first. `lab` needs root and
 * the packages of tools/install/packages.list.
 */
const resolve = { conditions: ["source"] };
/** The limits only stop hanging tests: they are far longer than a test or a wait takes on a busy machine. */
const timeLimits = { testTimeout: 300_000, hookTimeout: 300_000, expect: { poll: { timeout: 60_000 } } };
export default defineConfig({
  resolve,
  ssr: { resolve },
  test: {
    // Caches transformed modules on disk. Reduces the start time of later runs to a third.
    fsModuleCache: true,
    projects: [
      {
        test: {
          name: "unit",
          setupFiles: ["tools/repo-checks/seeded-properties.ts", "tools/repo-checks/fail-on-defects.ts"],
          // All test files of a worker share the loaded modules, because loading them for each file takes twice as long
          // as the tests. Therefore tests must restore module state, environment variables and the clock.
          isolate: false,
          maxWorkers: "100%",
          include: [
            "{packages/*,libraries,testing}/*/src/**/*.test.ts",
            "tools/*/*.test.ts",
            // With an `exclude` of its own, the project would ignore the --exclude options of ./test.
            "!**/*.{lab,web}.test.ts",
          ],
          ...timeLimits,
          allowOnly: false,
        },
      },
      {
        test: {
          name: "web",
          include: ["{packages/*,libraries,testing}/*/src/**/*.web.test.ts"],
          globalSetup: "packages/interfaces/web/src/browser/build-pages.ts",
          // Each file mostly waits for its own service and browser.
          maxWorkers: 2,
          allowOnly: false,
          ...timeLimits,
        },
      },
      {
        test: {
          name: "lab",
          setupFiles: "tools/repo-checks/fail-on-defects.ts",
          include: ["{packages/*,libraries,testing}/*/src/**/*.lab.test.ts"],
          // Each file builds its own hosts. On two processors, two files at the same time can cause timeouts.
          maxWorkers: 1,
          allowOnly: false,
          ...timeLimits,
        },
      },
    ],
  },
});
