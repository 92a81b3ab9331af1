import { expect, it } from "vitest";
import { connectedText } from "./status-text.ts";

it.each([
  ["no", ""],
  ["entering", ", 1 entering maintenance"],
  ["in", ", 1 in maintenance"],
] as const)("the summary of hosts shows the maintenance state %s", (maintenance, text) => {
  expect(connectedText([{ reach: { kind: "up" }, maintenance }])).toBe(`1 of 1 host connected${text}`);
});
