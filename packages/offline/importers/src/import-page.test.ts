/** Compares docs/reference/fabric-import.md with the code: the NetBox objects that are read, and the kinds of differences. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { differenceKinds } from "@trunkline/fabric";
import { describe, expect, it } from "vitest";

const page = readFileSync(join(import.meta.dirname, "../../../../docs/reference/fabric-import.md"), "utf8");

describe("docs/reference/fabric-import.md", () => {
  it("exports and describes exactly the NetBox API paths that the import reads", () => {
    const [, section = ""] = page.split("\n## NetBox\n");
    const [, loop = ""] = /for path in ([^;]*);/.exec(section) ?? [];
    const exported = [...loop.matchAll(/([\w-]+)\/(?:\{([^}]*)\}|([\w-]+))/g)].flatMap(([, app = "", many, one = ""]) =>
      (many ?? one).split(",").map((name) => `${app}/${name}`),
    );
    const [table = ""] = section.split("\n## ");
    const described = [...table.matchAll(/^\| (`[^|]*) \|/gm)].flatMap(([, cell = ""]) =>
      [...cell.matchAll(/`([^`]+)`/g)].map(([, path = ""]) => path),
    );
    expect(exported.toSorted()).toEqual(importedPaths());
    expect(described.toSorted()).toEqual(importedPaths());
  });

  it("lists every kind of difference, in the order of the report", () => {
    const [, table = ""] = page.split("\n## Differences\n");
    const rows = [...table.matchAll(/^\| (`[^|]*) \|/gm)].flatMap(([, cell = ""]) =>
      cell.replaceAll("`", "").split(", "),
    );
    expect(rows).toEqual(differenceKinds);
  });
});

function importedPaths(): readonly string[] {
  const folder = join(import.meta.dirname, "netbox");
  const sources = readdirSync(folder).filter((name) => name.endsWith(".ts") && !name.endsWith(".test.ts"));
  const code = sources.map((name) => readFileSync(join(folder, name), "utf8")).join("\n");
  return [
    ...new Set([...code.matchAll(/"((?:dcim|ipam|virtualization|circuits)\/[\w-]+)"/g)].map(([, path = ""]) => path)),
  ].toSorted();
}
