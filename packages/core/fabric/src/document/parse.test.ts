import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { TrunklineError } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { emptyFabric } from "../fabric.ts";
import { limits } from "../limits.ts";
import { arbitraryFabric } from "./arbitrary-fabric.fixture.ts";
import { parseFabricDocument } from "./parse.ts";
import { writeFabricDocument } from "./write.ts";

const errors = join(import.meta.dirname, "__fixtures__/errors");

/** Returns the error, or undefined if the document is valid. */
function outcomeOf(text: string, file: string): TrunklineError | undefined {
  try {
    parseFabricDocument(text, file);
    return undefined;
  } catch (error) {
    if (error instanceof TrunklineError && error.code === "fabric.invalid") return error;
    throw error;
  }
}

function errorOf(text: string, file = "fabric.yaml"): TrunklineError {
  const error = outcomeOf(text, file);
  if (error === undefined) throw new Error("the document was accepted");
  return error;
}

describe("an invalid document is rejected with all errors of a stage, each with position and hint", () => {
  const files = readdirSync(errors).filter((file) => file.endsWith(".yaml"));

  test("every test document has a file with the expected message, and vice versa", () => {
    const expected = readdirSync(errors).filter((file) => file.endsWith(".expected.txt"));
    expect(expected.map((file) => file.replace(".expected.txt", ".yaml"))).toEqual(files);
    expect(files.length).toBeGreaterThan(20);
  });

  test.each(files)("%s", async (file) => {
    const { message } = errorOf(readFileSync(join(errors, file), "utf8"), file);
    await expect(`${message}\n`).toMatchFileSnapshot(join(errors, file.replace(".yaml", ".expected.txt")));
  });
});

describe("large or malicious documents", () => {
  const long = (count: number) => JSON.stringify({ devices: many(count, (i) => ({ name: `h${i}`, kind: "host" })) });
  const padding = " ".repeat(limits.documentLocatedCharacters);

  test("lists the first errors and counts the others", () => {
    const { message, details } = errorOf(`sites:\n${"  - [7]\n".repeat(limits.documentProblems + 5)}`);
    expect(message).toMatch(/: 105 errors in the structure[^]*\n {2}and 5 more$/);
    expect(details["problems"]).toHaveLength(limits.documentProblems);
  });

  test("rejects thousands of nested brackets as a syntax error", () => {
    for (const bracket of ["[", "{ a: ", "- "]) expect(errorOf(bracket.repeat(10_000)).details["stage"]).toBe("syntax");
  });

  test("rejects a document that is too large before parsing it", () => {
    const { message } = errorOf(`sites: [dc1]\n${"#".repeat(limits.documentYamlCharacters)}`);
    expect(message).toMatch(/the maximum for YAML is 8388608\. Write it as JSON/);
    expect(errorOf(`{${" ".repeat(limits.documentJsonCharacters)}}`).message).toMatch(/the maximum for JSON is /);
  });

  test("parses a large document that starts with a brace as JSON, and reports errors with paths instead of lines", () => {
    expect(parseFabricDocument(long(9000), "fabric.json").devices).toHaveLength(9000);
    const { message } = errorOf(long(9000).replace(`"h77"`, `"h78"`), "fabric.json");
    expect(message).toMatch(/\n {2}fabric\.json devices\[78\]\.name: the device "h78" is defined twice/);
  });

  test("parses a document that starts with a brace but is not JSON as YAML, if it is short enough", () => {
    expect(errorOf(`{\n${padding}\n"sites": [dc1, dc1] }`).message).toMatch(/\n {2}fabric\.yaml:3:16 sites\[1\]/);
    const huge = `{\n"sites": [dc1] ${" ".repeat(limits.documentYamlCharacters)}}`;
    expect(errorOf(huge).message).toMatch(/1 error in its syntax\n[^]*too long for YAML, so it must be JSON/);
  });

  test("parses a small document as YAML to report errors with lines, and ignores a byte order mark", () => {
    expect(errorOf(`\uFEFF{ "sites":\n ["dc1", "dc1"] }`).message).toMatch(/fabric\.yaml:2:10 sites\[1\]/);
    expect(parseFabricDocument(`\uFEFF{ "sites": ["dc1"] ${padding}}`, "fabric.json").sites).toEqual([{ name: "dc1" }]);
  });

  test("limits the total number of VLANs in ranges", () => {
    const count = Math.ceil(limits.documentVlans / 4000) + 100;
    const ports = many(count, (i) => ({ name: `p${i}`, trunk: [`${(i % 50) + 1}-${4000 + Math.floor(i / 50)}`] }));
    const sw = (ports: unknown) => JSON.stringify({ devices: [{ name: "sw", kind: "switch", ports }] });
    expect(errorOf(sw(ports)).message).toMatch(
      /more than 4000000 numbers in total\. Use all for ports that carry every VLAN/,
    );
    const equal = many(count, (i) => ({ name: `p${i}`, trunk: ["1-4094"] }));
    expect(parseFabricDocument(sw(equal), "sw.json").devices[0]?.ports).toHaveLength(count);
  });

  test.each(["__proto__", "constructor", "toString"])(
    "rejects %s, a property of every JavaScript object, as an unknown key",
    (key) => {
      const error = outcomeOf(`{"sites":[],"${key}":false}`, "a.json");
      expect(error?.message).toContain(key);
    },
  );

  test("rejects a mapping instead of a name, even if it has the key toString", () => {
    const text = JSON.stringify({ devices: [{ name: { toString: 0 }, kind: "host" }] });
    expect(outcomeOf(text, "odd.json")?.message).toContain("is not a name");
  });

  test("returns a fabric or throws fabric.invalid for any document", async () => {
    const value = fc.oneof(
      fc.jsonValue(),
      fc.constantFrom("10G", "all", "yes", "10.1.10.0/24", "h1/up0", "1-2", null, {}),
    );
    await fc.assert(
      fc.property(arbitraryFabric, fc.nat(), value, (fabric, place, value) => {
        const document: unknown = JSON.parse(writeFabricDocument(fabric, "json"));
        const text = JSON.stringify(replaced(document, place % countOf(document), value));
        const error = outcomeOf(text, "mutated.json");
        expect(error?.message ?? "\n  mutated.json: accepted").toMatch(/\n {2}mutated\.json[: ]/);
      }),
      { numRuns: 150 },
    );
  });
});

describe("fields of a document", () => {
  const device = (rest: string) =>
    parseFabricDocument(`devices:\n  - { name: d, kind: switch, ${rest} }\n`, "d.yaml").devices[0];
  const ports = (rest: string) => device(`ports: [${rest}]`)?.ports;
  const link = (rest: string, head = "") =>
    parseFabricDocument(
      `${head}
devices: [{ name: h1, kind: host, ports: [{ name: up0 }] }, { name: sw1, kind: switch, ports: [{ name: p/1 }] }]
links: [{ a: h1/up0, b: sw1/p/1, ${rest} }]`,
      "l.yaml",
    ).links[0];

  test("accepts access ports, trunks and ports without VLANs", () => {
    expect(
      ports("{ name: a, access: 10 }, { name: b, trunk: [20, 10-12, 10], native: 1 }, { name: c, trunk: all }"),
    ).toEqual([
      { name: "a", vlans: { kind: "access", tag: 10 } },
      { name: "b", vlans: { kind: "trunk", trunks: [10, 11, 12, 20], native: 1 } },
      { name: "c", vlans: { kind: "trunk", trunks: "all" } },
    ]);
    expect(ports("{ name: d }, { name: e, unread: no answer }")).toEqual([
      { name: "d", vlans: { kind: "unknown", why: "missing in the document" } },
      { name: "e", vlans: { kind: "unknown", why: "no answer" } },
    ]);
  });

  test("accepts the booleans of YAML 1.1 and 1.2", () => {
    expect(["yes", "no", "unknown", "true", "false"].map((word) => device(`announces: ${word}`)?.announces)).toEqual([
      "yes",
      "no",
      "unknown",
      "yes",
      "no",
    ]);
    expect(["yes", "true", "no", "false"].map((word) => link(`up: ${word}`)?.isUp)).toEqual([true, true, false, false]);
  });

  test("accepts link ends as text, split at the first slash, or as a mapping", () => {
    expect(link("up: yes")?.b).toEqual({ device: "sw1", port: "p/1" });
    const text =
      "devices: [{ name: a, kind: host, ports: [{ name: p }] }, { name: b, kind: host, ports: [{ name: p }] }]";
    expect(parseFabricDocument(`${text}\nlinks: [{ a: { device: a, port: p }, b: b/p }]`, "l.yaml").links).toEqual([
      { a: { device: "a", port: "p" }, b: { device: "b", port: "p" } },
    ]);
  });

  test("accepts capacity and latency of links for both directions or for each direction", () => {
    expect(link("capacity: 10G, latency: 1.5ms")).toMatchObject({ capacityBps: 1e10, latencyUs: 1500 });
    expect(link("capacity: { forward: 10G, back: 1G }, latency: { back: 7 }")).toEqual({
      a: { device: "h1", port: "up0" },
      b: { device: "sw1", port: "p/1" },
      capacityBps: 1e10,
      capacityBackBps: 1e9,
      latencyBackUs: 7,
    });
  });

  test("applies defaults to missing values, but not to the value unknown and not to links between sites", () => {
    const head = "defaults: { capacity: 10G, latency: 50us, mtu: 9000 }";
    const ends = { a: { device: "h1", port: "up0" }, b: { device: "sw1", port: "p/1" } };
    expect(link("up: yes", head)).toEqual({ ...ends, isUp: true, capacityBps: 1e10, latencyUs: 50 });
    expect(link("capacity: unknown, latency: 1", head)).toEqual({ ...ends, latencyUs: 1 });
    expect(link("kind: dci", head)).toEqual({ ...ends, kind: "dci" });
    expect(link("dci: { technology: otv }", head)).toEqual({ ...ends, kind: "dci", dci: { technology: "otv" } });
    const text = `${head}\ndevices: [{ name: d, kind: host, ports: [{ name: a }, { name: b, mtu: unknown }, { name: c, mtu: 1500 }] }]`;
    const [{ ports } = { ports: [] }] = parseFabricDocument(text, "d.yaml").devices;
    expect(ports.map(({ mtu }) => mtu)).toEqual([9000, undefined, 1500]);
  });

  test("replaces a segment's name with its VLAN number in the site of the device", () => {
    const text = `
sites: [dc1, dc2]
segments: [{ name: web, vlan: 10, vlanBySite: { dc2: 110 } }, { name: db, vlan: 20 }]
devices:
  - { name: a, kind: switch, site: dc1, vlans: [web, db], ports: [{ name: p, trunk: [db, web], native: web }] }
  - { name: b, kind: switch, site: dc2, vlans: web, ports: [{ name: p, access: web }] }
  - { name: c, kind: switch, ports: [{ name: p, access: db }] }`;
    const [a, b, c] = parseFabricDocument(text, "s.yaml").devices;
    expect(a).toMatchObject({ vlans: [10, 20], ports: [{ vlans: { trunks: [10, 20], native: 10 } }] });
    expect(b).toMatchObject({ vlans: [110], ports: [{ vlans: { tag: 110 } }] });
    expect(c).toMatchObject({ ports: [{ vlans: { tag: 20 } }] });
  });

  test("returns the same address for all its notations", () => {
    const text = `
segments: [{ name: web, vlan: 10, subnets: "2001:DB8:0:0::/64" }]
devices: [{ name: h, kind: host }]
endpoints: [{ name: v, device: h, nics: [{ segment: web, mac: 0000.0C07.AC01, addresses: "2001:db8::00a" }] }]`;
    const fabric = parseFabricDocument(text, "a.yaml");
    expect(fabric.segments[0]?.subnets).toEqual(["2001:db8::/64"]);
    expect(fabric.endpoints[0]).toEqual({
      name: "v",
      kind: "vm",
      device: "h",
      nics: [{ segment: "web", mac: "00:00:0c:07:ac:01", addresses: ["2001:db8::a"] }],
    });
  });

  test("accepts missing and empty sections", () => {
    expect(parseFabricDocument("{}", "e.yaml")).toEqual(emptyFabric);
    const empty = Object.keys(emptyFabric).map((section) => `${section}:\n  # nothing`);
    expect(parseFabricDocument(["defaults:", ...empty].join("\n"), "e.yaml")).toEqual(emptyFabric);
  });

  test("accepts reservations that exceed the capacity of the uplink", () => {
    expect(device("shaping: [{ class: migration, reservation: 100T }]")?.shaping).toEqual([
      { name: "migration", reservationBps: 1e14 },
    ]);
  });

  test("reports the same errors for any order of the sections", () => {
    const sections = [
      "segments: [{ name: web, vlan: 10 }]",
      "devices: [{ name: h, kind: host, site: dc1 }]",
      "sites: [dc]",
    ];
    const reported = [sections, sections.toReversed()].map((parts) => errorOf(parts.join("\n")).details["problems"]);
    const withoutPlaces = reported.map((problems) => String(problems).replaceAll(/:\d+:\d+/g, ""));
    expect(withoutPlaces[0]).toBe(withoutPlaces[1]);
  });
});

function many<Item>(count: number, make: (index: number) => Item): readonly Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** Counts all values of a document, including nested ones. */
function countOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce<number>((sum, inner) => sum + countOf(inner), 1);
}

/** Replaces the value at this position, in the order of countOf(). */
function replaced(value: unknown, place: number, other: unknown): unknown {
  if (place === 0) return other;
  let left = place - 1;
  const change = (inner: unknown): unknown => {
    const count = countOf(inner);
    const at = left;
    left -= count;
    return at >= 0 && at < count ? replaced(inner, at, other) : inner;
  };
  if (Array.isArray(value)) return value.map(change);
  return Object.fromEntries(Object.entries(value as object).map(([key, inner]) => [key, change(inner)]));
}

test("a fabric document may contain an endpoint address with a prefix length", () => {
  const endpoints = [
    { name: "web1", device: "h1", nics: [{ segment: "web", addresses: ["10.1.10.5/24", "fd00::5/64"] }] },
  ];
  const document = { segments: [{ name: "web", vlan: 10 }], devices: [{ name: "h1", kind: "host" }], endpoints };
  const [web1] = parseFabricDocument(JSON.stringify(document), "fabric.json").endpoints;
  expect(web1?.nics[0]?.addresses).toEqual(["10.1.10.5", "fd00::5"]);
});
