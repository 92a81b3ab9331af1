/** File names of the pages contain a hash of the content, so that browsers can cache them permanently. */
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { defineConfig } from "vite";
import type { Plugin } from "vite";
import { handbookOf } from "./src/handbook/handbook.ts";

/** Adds a gzip copy of each compressible file, so that the service does not have to compress it. */
const compressed: Plugin = {
  name: "compressed",
  apply: "build",
  writeBundle({ dir = "" }, bundle) {
    for (const name of Object.keys(bundle).filter((each) => /\.(?:js|css|svg)$/.test(each))) {
      const path = join(dir, name);
      writeFileSync(`${path}.gz`, gzipSync(readFileSync(path), { level: 9 }));
    }
  },
};

/** Adds the documentation. Its file names are the same in every release. */
const help: Plugin = {
  name: "help",
  apply: "build",
  generateBundle() {
    const docs = join(import.meta.dirname, "../../../docs");
    for (const [name, source] of handbookOf(docs)) this.emitFile({ type: "asset", fileName: `help/${name}`, source });
    // Includes drawings only, because screenshots are large.
    for (const name of readdirSync(join(docs, "pictures")).filter((each) => each.endsWith(".svg"))) {
      const source = readFileSync(join(docs, "pictures", name));
      this.emitFile({ type: "asset", fileName: `help/pictures/${name}`, source });
    }
    const style = readFileSync(join(import.meta.dirname, "src/handbook/help.css"));
    this.emitFile({ type: "asset", fileName: "help/help.css", source: style });
  },
};

const root = readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8");
const { version } = JSON.parse(root) as { readonly version: string };

export default defineConfig({
  plugins: [compressed, help],
  define: { trunklineVersion: JSON.stringify(version) },
  resolve: { conditions: ["source", "module", "browser", "development|production"] },
  build: {
    outDir: "dist/pages",
    emptyOutDir: true,
    target: "es2023",
    // Inlined fonts would be data: URLs, which the content security policy forbids.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // Includes the licences of the bundled packages, as their authors require.
    license: { fileName: "licences.md" },
    chunkSizeWarningLimit: 1_000,
    rolldownOptions: {
      // Each file costs a request. Without these groups, every set of pages that share a module gets a file.
      output: {
        // Merged files can import each other, and a module would then run before those that it needs.
        strictExecutionOrder: true,
        codeSplitting: {
          groups: [
            { name: "frame", tags: ["$initial"] },
            { name: "shared", minShareCount: 2, entriesAware: true, entriesAwareMergeThreshold: 60_000 },
          ],
        },
      },
      onLog: (level, log, handle) => {
        // Packages mark code for servers with directives. These pages run in browsers only.
        if (log.code !== "MODULE_LEVEL_DIRECTIVE") handle(level, log);
      },
    },
  },
  server: { proxy: { "/api": process.env["TRUNKLINE_URL"] ?? "http://127.0.0.1:8440" } },
});
