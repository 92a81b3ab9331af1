import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { LabError } from "../lab-error.ts";
import { findTopology } from "./find.ts";
import { readTopology } from "./read.ts";

const fixture = (name: string) => readFileSync(new URL(`__fixtures__/${name}.yaml`, import.meta.url), "utf8");

function errorOf(text: string): LabError {
  try {
    readTopology(text, "broken", "broken.yaml");
  } catch (error) {
    if (error instanceof LabError) return error;
    throw error;
  }
  throw new Error("the topology was accepted");
}

describe("a topology with errors", () => {
  test.each(["many-errors", "routing-errors", "linux-errors", "evpn-errors"])(
    "%s: reports all errors with position and hint",
    async (name) => {
      const refusal = errorOf(fixture(name));
      expect(refusal.code).toBe("lab.topology");
      const golden = fileURLToPath(new URL(`__golden__/${name}.txt`, import.meta.url));
      await expect(`${refusal.message}\n`).toMatchFileSnapshot(golden);
    },
  );

  test("names line and column of broken YAML", () => {
    const refusal = errorOf("vlans:\n  management: { id: 5\nhosts: []\n");
    expect(refusal.message).toMatch(/broken\.yaml:3:1/);
  });

  test.each(["", "just a sentence", "- a\n- b\n", "hosts: 7\nvlans: x\n", "hosts: [null, 3]\nlinks: [{a: 1}]\n"])(
    "rejects text that is not a topology: %j",
    (text) => {
      expect(errorOf(text).code).toBe("lab.topology");
    },
  );

  test("rejects YAML aliases", () => {
    expect(errorOf("a: &a [x]\nvlans: *a\n").message).toMatch(/aliases/);
  });
});

test("defaults are filled in", () => {
  const { file } = findTopology("two-hosts");
  const topology = readTopology(readFileSync(file, "utf8"), "two-hosts", file);
  expect(topology.vms[0]).toMatchObject({ recordsPerSecond: 20, patrol: { bufferMiB: 32, rateMiBps: 8 } });
});

test("the default segment is required only if it is used", () => {
  const { file } = findTopology("two-hosts");
  const without = readFileSync(file, "utf8").replace(/ {2}tenant: .*\n/, "");
  expect(errorOf(without).message).toMatch(/the VLAN "tenant" is missing/);
  const renamed = readFileSync(file, "utf8")
    .replaceAll("tenant", "web")
    .replace("name: client,", "name: client, segment: web,")
    .replace("name: vm1", "name: vm1\n    segment: web");
  expect(readTopology(renamed, "two-hosts", file).vms[0]?.segment).toBe("web");
});

test("a trunk without a VLAN is valid", () => {
  const { file } = findTopology("two-hosts");
  const text = readFileSync(file, "utf8").replace("p-h2, trunk: [management, tenant, ", "p-h2, trunk: [management, ");
  const topology = readTopology(text, "two-hosts", file);
  expect(topology.links[1]?.b.trunk).toEqual(["management", "migration", "storage"]);
});
