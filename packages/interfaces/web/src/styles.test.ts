import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

it("each class is defined in one style sheet, because all of them apply to every page", () => {
  const sheets = readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".css"),
  );
  const classes = sheets.flatMap((file) => [
    ...new Set(readFileSync(join(import.meta.dirname, file), "utf8").match(/(?<!,\n)^\.tl-[\w-]+(?= \{)/gm)),
  ]);
  expect(classes).toContain(".tl-table");
  expect(classes.filter((name, at) => classes.indexOf(name) !== at)).toEqual([]);
});
