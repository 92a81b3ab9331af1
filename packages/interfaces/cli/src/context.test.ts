import { join } from "node:path";
import { noHosts } from "@trunkline/model";
import { afterEach, expect, it, vi } from "vitest";
import { inventoryOrNone } from "./context.ts";

const missing = join(import.meta.dirname, "typo.yaml");

afterEach(() => {
  vi.unstubAllEnvs();
});

it("a named inventory that does not exist is an error", async () => {
  await expect(inventoryOrNone({ inventory: missing })).rejects.toMatchObject({ code: "inventory.missing" });
  vi.stubEnv("TRUNKLINE_INVENTORY", missing);
  await expect(inventoryOrNone({})).rejects.toMatchObject({ code: "inventory.missing" });
});

it("a controller can start without hosts if no inventory is named", async () => {
  vi.stubEnv("TRUNKLINE_INVENTORY", undefined);
  vi.stubEnv("TRUNKLINE_LAB", undefined);
  expect(await inventoryOrNone({ ownHosts: true })).toBe(noHosts);
});
