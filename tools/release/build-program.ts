/**
 * `npm run build:program` writes the program to dist/program, where ./trunkline finds it, and writes manual page,
 * completion scripts and licences to dist/share.
 */
import { readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundleProgram, output, root } from "./program.ts";
import { writeShare } from "./share.ts";

const folder = join(root, "dist/program");
const stamp = join(folder, ".built");
const begun = new Date();
rmSync(stamp, { force: true });
const bundle = await bundleProgram();
const written = await bundle.write({ ...output, dir: folder });
const names = new Set(written.output.map(({ fileName }) => fileName));
for (const name of readdirSync(folder)) if (!names.has(name)) rmSync(join(folder, name));
const modules = written.output.flatMap((file) => (file.type === "chunk" ? Object.keys(file.modules) : []));
await writeShare(join(root, "dist/share"), modules);
// ./trunkline compares this time with the sources. The build does not contain changes made after its start.
writeFileSync(stamp, "");
utimesSync(stamp, begun, begun);
