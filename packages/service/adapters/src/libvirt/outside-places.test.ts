/**
 * The migration checks must mention every value of a domain definition that refers to something outside the VM: either
 * a check covers the value, or the value is reported as not checked.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import { element, parseDomain, readReferences } from "@trunkline/libvirt";
import type { XmlElement } from "@trunkline/libvirt";
import { checkMove, known, unknown } from "@trunkline/migration";
import type { HostNetworking, MoveFacts } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { tryDisk } from "../../../controller/src/facts/disks/disk-proofs.ts";
import { hostNeedsFound } from "../../../controller/src/facts/host/host-needs.ts";
import { shellPorts } from "../host/shell-ports.ts";
import { describe as describeDomain } from "./description.ts";
import { outsidePlaces } from "./outside-places.fixture.ts";

const { signal } = new AbortController();
const word = fc.stringMatching(/^[a-z][a-z0-9]{5,9}$/);

const values: Readonly<Record<string, fc.Arbitrary<string>>> = {
  path: fc.tuple(word, word).map(([folder, file]) => `/${folder}/${file}`),
  port: fc.integer({ min: 1024, max: 65_535 }).map(String),
  address: fc.oneof(
    fc.ipV4().map((address) => `203.0.113.${address.split(".")[3] ?? ""}`),
    fc.constant("2001:db8::77"),
  ),
  host: word.map((name) => `${name}.example`),
  name: word,
  uuid: fc.uuid(),
  hex: fc.integer({ min: 16, max: 255 }).map((bus) => `0x${bus.toString(16)}`),
};

/** Expands each choice in braces into separate lines. */
function expand(line: string): readonly string[] {
  const [all, choice] = /\{([^}]*)\}/.exec(line) ?? [];
  if (all === undefined || choice === undefined) return [line];
  return choice.split(",").flatMap((option) => expand(line.replace(all, option)));
}

const places = outsidePlaces
  .split("\n")
  .filter((line) => line !== "")
  .flatMap(expand);

/** Returns the smallest valid domain definition that has this value at this place. */
function documentWith(place: string, value: string): XmlElement {
  const [path = "", attribute] = place.split(/@(?=\w+$)/);
  const steps = path.split("/").filter((step) => step !== "devices");
  const build = (at: number): XmlElement => {
    const [current = "", ...siblings] = (steps[at] ?? "").split("+");
    const [, name = "", type, rest = ""] = /^(\w+)(?::([\w.-]+))?(.*)$/.exec(current) ?? [];
    const attributePairs = [...rest.matchAll(/\[(\w+)=([^\]]*)\]/g)].map(
      ([, key = "", text = ""]) => [key, text] as const,
    );
    const isLast = at === steps.length - 1;
    const attributes = {
      ...(type === undefined ? {} : { type }),
      ...Object.fromEntries(attributePairs),
      ...(isLast && attribute !== undefined ? { [attribute]: value } : {}),
    };
    const children = [
      ...(isLast ? (attribute === undefined ? [value] : []) : [build(at + 1)]),
      ...siblings.map((other) => element("driver", { type: other.split(":")[1] ?? "" })),
      ...(name === "disk" ? [element("target", { dev: "vdx" })] : []),
      ...(name === "interface" ? [element("mac", { address: "52:54:00:00:00:77" })] : []),
    ];
    return element(name, attributes, children);
  };
  const content = build(0);
  const isDevice = path.startsWith("devices/");
  return element("domain", { type: "kvm" }, [
    element("name", {}, ["v"]),
    element("uuid", {}, ["6f1d9d1e-1111-4222-8333-abcdefabcdef"]),
    element("memory", {}, ["1024"]),
    ...(path.startsWith("os/") ? [content] : [element("os", {}, [element("type", {}, ["hvm"])])]),
    ...(isDevice || path.startsWith("os/") ? [] : [content]),
    element("devices", {}, isDevice ? [content] : []),
  ]);
}

/** Checks a migration in the worst case: no host can be inspected, and the target has nothing that a VM may need. */
async function checksOf(document: XmlElement): Promise<readonly CheckResult[]> {
  const queried = { snapshotCount: 0, job: "none", memoryInUseBytes: undefined, ramBlockBytes: undefined } as const;
  const vm = describeDomain(parseDomain(document), readReferences(document), queried);
  const unreachable = unknown("no route to host");
  const networking: HostNetworking = { bridges: [], unread: {}, networks: known([]), devices: unreachable };
  const facts: MoveFacts = {
    vm,
    source: "h1",
    target: "h2",
    driver: "client",
    sourceState: { kind: "present", power: "running", reason: "booted", job: "none" },
    targetState: { kind: "absent" },
    sourceHost: unreachable,
    targetHost: unreachable,
    targetMachines: unreachable,
    cpu: unreachable,
    targetMemoryMiB: unreachable,
    inFlight: [],
    disks: await Promise.all(
      vm.disks.map(async (disk) => await tryDisk({ source: undefined, target: undefined }, disk, signal)),
    ),
    equipment: known({ tpmBackends: ["emulator", "passthrough"], secrets: [], networkFilters: [] }),
    ...(await hostNeedsFound(
      shellPorts(() => undefined),
      [undefined, hostName("h2")],
      vm,
      signal,
    )),
    sourceNetworking: networking,
    targetNetworking: networking,
    fabric: emptyFabric,
    migrationNetwork: { sourceAddress: undefined, targetAddress: undefined, vlan: undefined, reaches: unreachable },
    vlanProofs: [],
  };
  return checkMove(facts);
}

describe("a value that refers to something outside the VM", () => {
  it.each(places)("%s", async (line) => {
    const [place = "", kind = "", rule] = line.split(" ");
    const arbitrary = values[kind];
    if (arbitrary === undefined) throw new Error(`${kind} is no kind of value`);
    await fc.assert(
      fc.property(arbitrary, async (value) => {
        const reports = (await checksOf(documentWith(place, value))).filter((check) => {
          if (rule !== undefined) return check.rule === rule && check.severity === "block";
          return check.severity !== "pass" && check.message.toLowerCase().includes(value.toLowerCase());
        });
        expect(reports).not.toEqual([]);
      }),
      { numRuns: 5 },
    );
  });
});
