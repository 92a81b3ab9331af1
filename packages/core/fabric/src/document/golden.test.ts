/** Compares the parsed and the rewritten form of example documents with golden files. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseFabricDocument } from "./parse.ts";
import { writeFabricDocument } from "./write.ts";

const golden = (file: string) => join(import.meta.dirname, "__golden__", file);

test.each(["one-dc-vrrp", "two-stretched-dcs", "evpn-anycast"])(
  "the fabric document %s is parsed and written as in the golden files",
  async (name) => {
    const text = readFileSync(join(import.meta.dirname, "__fixtures__", `${name}.yaml`), "utf8");
    const fabric = parseFabricDocument(text, `${name}.yaml`);
    const written = writeFabricDocument(fabric);
    await expect(`${JSON.stringify(fabric, null, 2)}\n`).toMatchFileSnapshot(golden(`${name}.json`));
    await expect(written).toMatchFileSnapshot(golden(`${name}.written.yaml`));
    expect(parseFabricDocument(written, "written.yaml")).toStrictEqual(fabric);
  },
);
