import { expect, it } from "vitest";
import type { ScreenEntry } from "../app/screen.ts";
import { trailOf } from "./trail-of.ts";

const entry = (path: string, title: string, within?: string): ScreenEntry => ({ path, title, help: "guide", within });
const screens = [
  entry("/", "Overview"),
  entry("/vms", "Virtual machines"),
  entry("/vms/:id", "Virtual machine"),
  entry("/vms/:id/console", "Console"),
  entry("/migrate", "Migrate", "/vms"),
];
const addresses = (pathname: string, search = ""): readonly string[] =>
  trailOf(screens, { pathname, search }).map(({ address }) => address);

it("lists the pages above an address", () => {
  expect(addresses("/vms/a/console")).toEqual(["/vms", "/vms/a", "/vms/a/console"]);
  expect(addresses("/vms")).toEqual(["/vms"]);
  expect(addresses("/")).toEqual(["/"]);
  expect(addresses("/nothing")).toEqual([]);
});

it("puts a page about one VM below this VM", () => {
  expect(addresses("/migrate", "?vm=a")).toEqual(["/vms", "/vms/a", "/migrate"]);
  expect(addresses("/migrate", "?vm=a&vm=b")).toEqual(["/vms", "/migrate"]);
  expect(trailOf(screens, { pathname: "/vms/a%20b%E0", search: "" }).at(-1)?.value).toBe("a%20b%E0");
});
