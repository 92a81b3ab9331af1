import { describe, expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import { parseHost, parseInventory } from "./read-inventory.ts";

const validInventory = `hosts:
  - name: h1
    uri: qemu+ssh://root@h1/system
  - name: h2
    uri: qemu:///system
    migration: { address: 10.0.20.2, vlan: 20 }
switches:
  - { name: sw1, bridge: br0, ovsdb: "tcp:10.0.0.9:6640" }
links:
  - { a: { device: h1, port: up0 }, b: { device: sw1, port: p1 } }
`;

function problemsOf(text: string): readonly string[] {
  try {
    parseInventory(text, "inventory.yaml");
  } catch (error) {
    if (error instanceof TrunklineError && error.code === "inventory.invalid")
      return error.details["problems"] as string[];
    throw error;
  }
  return [];
}

describe("an inventory", () => {
  it("can omit optional parts", () => {
    const inventory = parseInventory(validInventory, "inventory.yaml");
    expect(inventory.hosts.map((host) => host.name)).toEqual(["h1", "h2"]);
    expect(inventory.probes).toEqual([]);
  });

  it("allows Trunkline to power off a host without shutdown, and to manage the VMs of another system", () => {
    const text = `${validInventory.replace("name: h1", "name: h1\n    serves: nothing")}manageVmsOf: [OpenStack]\n`;
    const { hosts, manageVmsOf } = parseInventory(text, "inventory.yaml");
    expect(hosts.map(({ serves }) => serves)).toEqual(["nothing", undefined]);
    expect(manageVmsOf).toEqual(["OpenStack"]);
    expect(problemsOf(text.replace("nothing", "nfs"))).toEqual([expect.stringContaining('must be "nothing"')]);
    expect(parseInventory(text.replace("[OpenStack]", "[openstack]"), "i.yaml").manageVmsOf).toEqual(["OpenStack"]);
    expect(problemsOf(text.replace("[OpenStack]", "[vSphere]"))).toEqual([expect.stringContaining("OpenStack")]);
  });

  it("reports all errors at once with their lines", () => {
    const problems = problemsOf(
      validInventory.replace("qemu+ssh://root@h1/system", "vbox:///session").replace("vlan: 20", "vlan: 5000"),
    );
    expect(problems).toHaveLength(2);
    expect(problems[0]).toMatch(/^inventory\.yaml:3:10: hosts\.0\.uri: /);
    expect(problems[1]).toMatch(
      /^inventory\.yaml:6:\d+: hosts\.1\.migration\.vlan: expected a whole number from 1 to 4094$/,
    );
  });

  it("reports a syntax error once", () => {
    expect(problemsOf("hosts:\n\t- kvm1\n")[0]).toMatch(/^inventory\.yaml:2:1: Tabs are not allowed as indentation$/);
  });

  it("accepts quoted numbers, capitalized keywords and empty keys", () => {
    const text = `Hosts:
  - name: 101
    uri: root@kvm1
    memoryMiB: "60000"
    domain:
    migration: { address: 10.0.20.1, vlan: "20", postCopy: NEVER, tls: Required, queue: "yes" }
    power:
  - kvm2
switches:
links:
`;
    const [first, second] = parseInventory(text, "inventory.yaml").hosts;
    const migration = { address: "10.0.20.1", vlan: 20, postCopy: "never", tls: "required", queue: true };
    expect(first).toEqual({ name: "101", uri: "qemu+ssh://root@kvm1/system", memoryMiB: 60_000, migration });
    expect(second?.name).toBe("kvm2");
  });

  it.each([
    ["a duplicate name", validInventory.replace("name: h2", "name: h1"), "several devices have the name h1"],
    ["a link to an unknown device", validInventory.replace("device: sw1", "device: sw9"), "there is no device sw9"],
    ["an unknown field", validInventory.replace("name: h1", "name: h1\n    colour: red"), "colour"],
    ["no hosts", "hosts: []\n", "hosts"],
    ["something that is not YAML", "hosts: [\n", "inventory.yaml:"],
    ["an empty file", "", "document"],
  ])("refuses %s", (_what, text, expected) => {
    expect(problemsOf(text).join("\n")).toContain(expected);
  });
});

describe("migration budgets", () => {
  const host = "uri: qemu:///system";
  const link = "b: { device: sw1, port: p1 }";

  it("can be set for hosts and links, with optional parts", () => {
    const text = validInventory
      .replace(host, `${host}\n    moveBudget: { in: 1 }`)
      .replace(link, `${link}, moveBudget: { moves: 4, rateBps: 2e9 }`);
    const inventory = parseInventory(text, "inventory.yaml");
    expect(inventory.hosts.map((entry) => entry.moveBudget)).toEqual([undefined, { in: 1 }]);
    expect(inventory.links[0]?.moveBudget).toEqual({ moves: 4, rateBps: 2e9 });
  });

  it.each([
    ["a host that accepts no migrations", host, `${host}\n    moveBudget: { in: 0 }`, "hosts.1.moveBudget.in"],
    ["an unknown field", host, `${host}\n    moveBudget: { moves: 2 }`, "moves"],
    ["a fraction of a migration", link, `${link}, moveBudget: { moves: 1.5 }`, "links.0.moveBudget.moves"],
    [
      "a bandwidth share below libvirt's minimum",
      link,
      `${link}, moveBudget: { moves: 4, rateBps: 3e7 }`,
      "at least 1 MiB/s",
    ],
  ])("refuse %s", (_what, from, to, expected) => {
    expect(problemsOf(validInventory.replace(from, to)).join("\n")).toContain(expected);
  });
});

describe("a single host", () => {
  it("can be parsed from plain data", () => {
    const data = { name: "h3", uri: "qemu+tcp://h3/system", moveBudget: { in: 1, out: 1 } };
    expect(parseHost(data)).toEqual(data);
  });

  it("reports all errors at once", () => {
    expect(() => parseHost({ name: "h 3", uri: "http://h3", memoryMiB: -1 })).toThrow(
      expect.objectContaining({
        code: "host.invalid",
        details: {
          problems: [
            "name: letters, digits, dot, dash and underscore",
            "uri: a libvirt URI such as qemu+ssh://root@host/system",
            expect.stringMatching(/^memoryMiB: /),
          ],
        },
      }),
    );
    expect(() => parseHost("h3")).toThrow(/host: /);
  });
});
