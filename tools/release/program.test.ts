import { relative } from "node:path";
import type { OutputChunk } from "rolldown";
import { beforeAll, describe, expect, it } from "vitest";
import { bundleProgram, output, root } from "./program.ts";

let chunks: ReadonlyMap<string, OutputChunk>;
beforeAll(async () => {
  const { output: files } = await (await bundleProgram()).generate(output);
  chunks = new Map(files.flatMap((file) => (file.type === "chunk" ? [[file.fileName, file] as const] : [])));
});

/** Returns the packages and chunks that the program loads for these files. */
function loadedBy(...files: readonly string[]): readonly string[] {
  const chunkOf = (file: string): string =>
    [...chunks.values()].find(({ facadeModuleId }) => facadeModuleId?.endsWith(`/cli/src/${file}.ts`))?.fileName ?? "";
  const seen = new Set<string>();
  const visit = (name: string): void => {
    if (seen.has(name)) return;
    seen.add(name);
    for (const imported of chunks.get(name)?.imports ?? []) visit(imported);
  };
  for (const name of ["trunkline.mjs", ...files.map(chunkOf)]) visit(name);
  const modules = [...seen].flatMap((name) => Object.keys(chunks.get(name)?.modules ?? {}));
  const packages = modules.map(
    (path) =>
      /^(?:.*node_modules\/|packages\/[^/]+\/|libraries\/|testing\/)((?:@[^/]+\/)?[^/]+)/.exec(
        relative(root, path),
      )?.[1],
  );
  return [...new Set([...packages, ...seen].filter((name) => name !== undefined))];
}

describe("commands load only the packages that they need", () => {
  it.each(["vms/vm", "vms/migrate", "vms/move", "hosts/host", "automation/balance", "vms/batch"])(
    "%s loads only the client of a running controller",
    (command) => {
      const loaded = loadedBy("run-program", `commands/${command}`);
      expect(loaded).toContain("commander");
      for (const heavy of ["zod", "yaml", "fastify", "kysely", "libvirt", "simulator"])
        expect(loaded).not.toContain(heavy);
    },
  );

  it("shell completion loads only the client of a running controller", () => {
    const loaded = loadedBy("completion/answer-shell");
    expect(loaded).toContain("api");
    for (const heavy of ["commander", "zod", "yaml", "kysely"]) expect(loaded).not.toContain(heavy);
  });

  it("serve loads the controller, but no simulator", () => {
    const loaded = loadedBy("run-program", "commands/serve");
    expect(loaded).toEqual(expect.arrayContaining(["fastify", "kysely", "libvirt"]));
    for (const apparatus of ["simulator", "scenarios", "crash-runs"]) expect(loaded).not.toContain(apparatus);
  });
});
