import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import { configFields } from "./config-field.ts";
import { parseConfig, readConfig } from "./read-config.ts";
import { configLimits } from "./limits.ts";

function problemsOf(read: () => unknown): readonly string[] {
  try {
    read();
  } catch (error) {
    if (error instanceof TrunklineError && error.code === "config.invalid")
      return error.details["problems"] as string[];
    throw error;
  }
  return [];
}

const problemsIn = (text: string): readonly string[] => problemsOf(() => parseConfig(text, "t.yaml"));

describe("a configuration", () => {
  it.each(["", "# nothing but comments\n", "{}", "listen: {}\n"])("has defaults for all fields: %j", (text) => {
    expect(parseConfig(text, "t.yaml")).toEqual(readConfig());
    expect(readConfig().listen).toEqual({ host: "127.0.0.1", port: 8440 });
  });

  it("combines its values with the defaults", () => {
    const config = parseConfig("listen:\n  port: 9000\nlog: { level: debug }\n", "t.yaml");
    expect(config.listen).toEqual({ host: "127.0.0.1", port: 9000 });
    expect(config.log).toEqual({ level: "debug", pretty: false });
    expect(config.observe).toEqual(readConfig().observe);
  });

  it("reports all errors at once in order, with line, column, key and expected value", () => {
    const text = `log:
  level: chatty
listen:
  port: 99999
  hots: 0.0.0.0
  tls: { certFile: a.pem }
observe: often
colour: red
`;
    expect(problemsIn(text)).toEqual([
      "t.yaml:2:10: log.level: expected one of fatal, error, warn, info, debug, trace",
      "t.yaml:4:9: listen.port: expected a whole number from 0 to 65535",
      "t.yaml:5:3: listen.hots: unknown key; did you mean host?",
      "t.yaml:6:8: listen.tls.keyFile: is missing; expected the path of a file or folder",
      "t.yaml:7:10: observe: expected a mapping of intervalMs, questionMs, hostsAskedAtOnce",
      `t.yaml:8:1: colour: unknown key; valid keys: ${configFields()[0]?.keys.join(", ")}`,
    ]);
  });

  it.each([
    ["a list", "- a\n", /^t\.yaml:1:1: expected a mapping of listen, /],
    ["a single word", "yes", /^t\.yaml:1:1: expected a mapping of listen, /],
    ["broken YAML", "listen: {\n", /^t\.yaml:2:1: /],
    ["a duplicate key", "log: {}\nlog: {}\n", /^t\.yaml:2:1: Map keys must be unique/],
    ["a fraction", "listen: { port: 1.5 }", /^t\.yaml:1:17: listen\.port: expected a whole number/],
    ["an ambiguous number", 'listen: { port: "8,440" }', /^t\.yaml:1:17: listen\.port: expected a whole number/],
    [
      "a time that is too short",
      "observe: { intervalMs: 1 }",
      /expected a whole number of milliseconds from 250 to 60000$/,
    ],
    ["an unknown alias", "listen: *nowhere\n", /Unresolved alias/],
    ["two documents", "---\nlog: {}\n---\nlog: {}\n", /^t\.yaml:3:1: /],
    ["the key __proto__", "__proto__: { port: 1 }\n", /__proto__: unknown key/],
    [
      "a password in the address of the database",
      "store: { url: 'postgres://a:secret@db/trunkline' }",
      /^t\.yaml:1:15: store\.url: must not contain a password: write the password into a file, and set store\.passwordFile$/,
    ],
    ["another kind of database", "store: { url: 'mysql://db/trunkline' }", /store\.url: expected an address such as/],
    ["a server without a database", "store: { url: 'postgres://db' }", /store\.url: contains no database name/],
    [
      "an unknown TLS mode",
      "store: { url: 'postgres://db/t?sslmode=prefer' }",
      /sslmode prefer is not one of disable, require, verify-ca, verify-full$/,
    ],
    ["a misspelled time zone", "power: { timeZone: Europe/Brussel }", /timeZone: .*did you mean Europe\/Brussels\?$/],
    ["a mail server without a scheme", "alarms: { mail: { server: mx, from: a@b, to: [a@b] } }", /SCHEME:\/\/HOST$/],
    [
      "more event clients than connections",
      "http: { connections: 10, eventClients: 10 }",
      /:1:40: http\.eventClients: must be less than connections \(/,
    ],
  ])("refuses %s", (_what, text, expected) => {
    const problems = problemsIn(text);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatch(expected);
  });

  it("accepts quoted numbers, capitalized keywords and keys, and empty groups", () => {
    const text =
      "listen:\nObserve: { intervalMs: '3000' }\npower:\n  automation: Automatic\n  lowRatio: '0.5'\n  minHosts:\n";
    const { observe, power, listen } = parseConfig(text, "t.yaml");
    expect(listen).toEqual(readConfig().listen);
    expect(observe.intervalMs).toBe(3_000);
    expect(power).toMatchObject({ automation: "automatic", lowRatio: 0.5, minHosts: 1 });
  });

  it("limits nested aliases", () => {
    const levels = Array.from({ length: 12 }, (_, level) => {
      const of = level === 0 ? "x" : `*a${level - 1}`;
      return `k${level}: &a${level} [${Array.from({ length: 10 }, () => of).join(", ")}]`;
    });
    expect(problemsIn(levels.join("\n"))).toEqual([expect.stringContaining("Excessive alias count")]);
  });

  it("accepts the bounds of each number, and refuses values beyond", () => {
    const numbers = configFields().flatMap(({ path, takes }) => {
      const match = /^a whole number(?: of \w+)? from (\d+) to (\d+)$/.exec(takes);
      return match === null ? [] : [{ path, minimum: Number(match[1]), maximum: Number(match[2]) }];
    });
    expect(numbers.length).toBeGreaterThan(8);
    const fileOf = (path: string, value: number): string => {
      const [group = "", key = ""] = path.split(".");
      // These two fields of http depend on each other. Set the other one so that it does not conflict.
      const others =
        path === "http.connections" ? ", eventClients: 1" : path === "http.eventClients" ? ", connections: 65536" : "";
      return `${group}: { ${key}: ${value}${others} }`;
    };
    const refused = numbers.flatMap(({ path, minimum, maximum }) =>
      [minimum - 1, minimum, maximum, maximum + 1]
        .filter((value) => problemsIn(fileOf(path, value)).length > 0)
        .map((value) => `${path} ${value}`),
    );
    expect(refused).toEqual(
      numbers.flatMap(({ path, minimum, maximum }) => [`${path} ${minimum - 1}`, `${path} ${maximum + 1}`]),
    );
  });
});

describe("a configuration file", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "tl-config-"));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it("resolves relative paths from its own folder", () => {
    const file = join(folder, "t.yaml");
    writeFileSync(
      file,
      "inventory: hosts.yaml\nstateFolder: /srv/state\nlisten: { tls: { certFile: c.pem, keyFile: ../k.pem } }\n",
    );
    const config = readConfig(file);
    expect(config.inventory).toBe(join(folder, "hosts.yaml"));
    expect(config.stateFolder).toBe("/srv/state");
    expect(config.listen.tls).toEqual({ certFile: join(folder, "c.pem"), keyFile: join(folder, "../k.pem") });
  });

  it("is refused before parsing if it is missing, a folder or too large", () => {
    const file = join(folder, "large.yaml");
    writeFileSync(file, "");
    truncateSync(file, configLimits.configBytes + 1);
    for (const [path, why] of [
      [join(folder, "none.yaml"), "ENOENT"],
      [folder, "EISDIR"],
      [file, `more than ${configLimits.configBytes}`],
    ] as const)
      expect(() => readConfig(path)).toThrow(why);
  });

  it("in ops/ is a valid example with the default values", () => {
    expect(readConfig(join(import.meta.dirname, "../../../../ops/trunkline.yaml"))).toEqual(readConfig());
  });
});
