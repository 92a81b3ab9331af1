import { expect, it } from "vitest";
import { configInForce } from "./in-force.ts";
import { parseConfig } from "./read-config.ts";

it("lists every field once: with the value of the file, its default, or null if it has neither", () => {
  const fields = configInForce(parseConfig("listen: { port: 9000 }\npower: { hours: [sat-sun] }\n", "a.yaml"));
  const valueOf = (path: string): unknown => fields.filter((field) => field.path === path).map(({ value }) => value);
  expect(valueOf("listen.port")).toEqual([9000]);
  expect(valueOf("listen.host")).toEqual(["127.0.0.1"]);
  expect(valueOf("listen.tls.keyFile")).toEqual([null]);
  expect(valueOf("power.hours")).toEqual([["sat-sun"]]);
  expect(fields.find(({ path }) => path === "listen.port")).toMatchObject({ usual: 8440 });
});

it.each([
  ["https://chat.example.org/hooks/SECRET", "https://chat.example.org/[redacted]"],
  ["https://chat.example.org:8443?key=SECRET", "https://chat.example.org:8443/[redacted]"],
  ["https://SECRET@chat.example.org", "https://chat.example.org/[redacted]"],
  ["http://alertmanager.example.org:9093", "http://alertmanager.example.org:9093"],
])("the receiver %s is listed as %s", (url, shown) => {
  const config = parseConfig(`alarms: { webhook: { url: "${url}" }, alertmanager: { url: "${url}" } }`, "a.yaml");
  const addresses = configInForce(config).filter(({ path }) => /^alarms\..*\.url$/.test(path));
  expect(addresses.map(({ value }) => value)).toEqual([shown, shown]);
});
