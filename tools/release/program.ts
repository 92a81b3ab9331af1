/**
 * Bundles the program for releases, as ES modules with all dependencies.
 *
 * Each command loads only the chunks that it needs; packages/interfaces/cli/src/command-groups.ts defines them. Releases have the
 * same folders as the repository, so that modules find their files.
 */
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { rolldown } from "rolldown";
import type { OutputOptions, Plugin, RolldownBuild } from "rolldown";

export const root = join(import.meta.dirname, "../..");

/** The exports of these modules never change in a release. The build evaluates them, so that commands start faster. */
const constantModules = [
  "packages/service/adapters/src/host/files/image-scripts.ts",
  "packages/service/adapters/src/host-programs/sources.ts",
  "packages/interfaces/api/src/client/routes.ts",
  "packages/interfaces/cli/src/completion/command-tree.ts",
  "packages/interfaces/cli/src/outline.ts",
  "packages/interfaces/cli/src/version.ts",
];

const constants: Plugin = {
  name: "constants",
  load: async (id) => {
    if (!constantModules.includes(relative(root, id))) return null;
    const exported = Object.entries((await import(pathToFileURL(id).href)) as Record<string, unknown>);
    return exported.map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`).join("\n");
  },
};

/** Replaces `import.meta.url` with the URL that the module has in the repository. */
const moduleUrls: Plugin = {
  name: "module-urls",
  transform: {
    filter: { id: /\/(?:packages\/[^/]+|libraries|testing)\/[^/]+\/src\/.*\.ts$/ },
    handler: (code, id) => {
      const path = JSON.stringify(`../../${relative(root, id).replace(/\.ts$/, ".js")}`);
      return code
        .replaceAll("import.meta.url", `new URL(${path}, import.meta.url).href`)
        // Only for a namespace import does the bundler remove unused exports: here, messages in fifty languages.
        .replace(/^import \{ z \} from "zod";$/m, 'import * as z from "zod";');
    },
  },
};

export const bundleProgram = async (): Promise<RolldownBuild> =>
  await rolldown({
    cwd: root,
    input: {
      trunkline: "packages/interfaces/cli/src/main.ts",
      "lab-bridge": "testing/lab/src/switch-agent/main.ts",
      "lab-glbp": "testing/lab/src/glbp/main.ts",
      "lab-hsrp": "testing/lab/src/hsrp/main.ts",
      "lab-lisp": "testing/lab/src/lisp/main.ts",
      "lab-power": "testing/lab/src/power/main.ts",
    },
    platform: "node",
    resolve: { conditionNames: ["source", "node"] },
    plugins: [constants, moduleUrls],
    // An import that is missing during the build would also be missing in the release.
    onLog: (level, log, handle) => {
      handle(log.code === "UNRESOLVED_IMPORT" ? "error" : level, log);
    },
  });

export const output: OutputOptions = {
  format: "esm",
  minify: true,
  entryFileNames: "[name].mjs",
  chunkFileNames: "[name]-[hash].mjs",
};
