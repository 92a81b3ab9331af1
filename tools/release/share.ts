import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { buildProgram, completionScripts, version } from "@trunkline/cli";
import { manualPage } from "./manual.ts";

export async function writeShare(folder: string, modules: readonly string[]): Promise<void> {
  const program = await buildProgram();
  const files = {
    "man/trunkline.1": manualPage(program, version, releaseDate()),
    // The shells require these file names.
    "completion/trunkline": completionScripts.bash,
    "completion/_trunkline": completionScripts.zsh,
    "completion/trunkline.fish": completionScripts.fish,
    "licences.txt": licencesOf(modules),
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Reads the release date from tools/release/notes.md, so that builds of the manual page are reproducible. */
function releaseDate(): string {
  const notes = readFileSync(join(import.meta.dirname, "notes.md"), "utf8");
  const date = notes
    .split("\n")
    .find((line) => line.startsWith(`## ${version}, `))
    ?.split(", ")[1];
  if (date === undefined) throw new Error(`tools/release/notes.md has no heading "## ${version}, DATE"`);
  return date;
}

/** Returns the licence texts of the bundled packages. Most licences require that copies contain these texts. */
function licencesOf(modules: readonly string[]): string {
  const folders = new Set(
    modules.flatMap((path) => /^(.*\/node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path.replace(/^\0/, ""))?.[1] ?? []),
  );
  const texts = [...folders].map((folder) => {
    const {
      name,
      version: ofPackage,
      license,
    } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
      readonly name: string;
      readonly version: string;
      readonly license?: string;
    };
    const file = readdirSync(folder).find(
      (each) => /^(licen[cs]e|copying)/i.test(each) && existsSync(join(folder, each)),
    );
    const terms = file === undefined ? "" : readFileSync(join(folder, file), "utf8").trim();
    return `${name} ${ofPackage} (${license ?? "see below"})\n\n${terms}\n`;
  });
  return texts.toSorted().join(`\n${"-".repeat(80)}\n\n`);
}
