/** Imports public configurations, and saves them again as terminals do. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkFabric, indexFabric, parseVlans, vlansIn } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { imported } from "./configs.fixture.ts";
import { importConfigs } from "./import-configs.ts";

const folder = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/switch-configurations");
const hasFiles = existsSync(join(folder, "configs.tar.xz"));
if (!hasFiles)
  process.stderr.write("public configurations: skipped, TRUNKLINE_SHARED has no data/switch-configurations\n");

interface Expected {
  readonly definedVlans: Readonly<Record<string, string>>;
  readonly pairs: readonly (readonly string[])[];
  readonly gateways: readonly { readonly vlan: number; readonly address: string }[];
  readonly links: readonly string[];
}

/** Puts the prompt of a pager before every seventh line. */
const paged =
  (prompt: string) =>
  (text: string): string =>
    text
      .split("\n")
      .map((line, at) => (at % 7 === 6 ? `${prompt}${line}` : line))
      .join("\n");
const erase = `${"\b".repeat(10)}${" ".repeat(10)}${"\b".repeat(10)}`;

const savedForms: Readonly<Record<string, (text: string) => string>> = {
  CRLF: (text) => text.replaceAll("\n", "\r\n"),
  prompts: (text) =>
    `Don't "log in" unless {authorised};\nhostname trap\nsw# terminal length 0\nsw# show running-config\n${text}\nsw# show vlan\nvlan 77\nsw# exit\n`,
  "pager with backspaces": paged(` --More-- ${erase}`),
  "pager with escapes": paged("\u001B[7m--More--\u001B[m\r\u001B[K"),
  "pager as plain text": paged(" --More--         "),
  "pager in its own line": paged("---(more 42%)---\n"),
  banners: (text) =>
    text.replace(/^hostname .*$/m, "$&\nbanner motd ^C\nvlan 77\nother#show run\n^C\nbanner login\nvlan 78\nEOF"),
};

describe.skipIf(!hasFiles)("public configurations", () => {
  let unpacked = "";
  beforeAll(() => {
    unpacked = mkdtempSync(join(tmpdir(), "trunkline-configs-"));
    execFileSync("tar", ["-xJf", join(folder, "configs.tar.xz"), "-C", unpacked]);
  });
  afterAll(() => {
    rmSync(unpacked, { recursive: true, force: true });
  });
  const filesOf = (design: string): Readonly<Record<string, string>> =>
    Object.fromEntries(
      readdirSync(join(unpacked, "configs", design)).map((name) => [
        name,
        readFileSync(join(unpacked, "configs", design, name), "utf8"),
      ]),
    );
  const gatewaysOf = ({ gateways, segments }: Fabric) =>
    gateways.map(({ segment, kind, address, members }) => ({
      vlan: segments.find(({ name }) => name === segment)?.vlan ?? 0,
      kind,
      address,
      members: Object.fromEntries(members.map(({ device, priority }) => [device, priority ?? null])),
    }));
  const byVlan = <Item extends { readonly vlan: number }>(items: readonly Item[]): readonly Item[] =>
    items.toSorted((a, b) => a.vlan - b.vlan);

  test.each([
    "eos-mlag",
    "eos-two-sites",
    "eos-undefined-vlans",
    "aoscx-vsx",
    "nxos-vpc-hsrp",
    "nxos-hsrp-no-descriptions",
  ])("%s has the expected VLANs, pairs, gateways and links", (design) => {
    const expected = (JSON.parse(readFileSync(join(folder, "expected.json"), "utf8")) as Record<string, Expected>)[
      design
    ];
    const { fabric } = imported(filesOf(design));
    expect(Object.fromEntries(fabric.devices.map(({ name, vlans }) => [name, vlans]))).toEqual(
      Object.fromEntries(
        Object.entries(expected?.definedVlans ?? {}).map(([name, list]) => [name, vlansIn(parseVlans(list) ?? 0n)]),
      ),
    );
    expect([...new Set(fabric.devices.flatMap(({ mlag }) => mlag ?? []))]).toEqual(
      expected?.pairs.map((pair) => pair.join("+")),
    );
    expect(byVlan(gatewaysOf(fabric))).toEqual(byVlan(expected?.gateways ?? []));
    expect(fabric.links.map(({ a, b }) => `${a.device}/${a.port} -- ${b.device}/${b.port}`).toSorted()).toEqual(
      expected?.links.toSorted(),
    );
  });

  test("the files of Oxidized have the platform that their names give", () => {
    for (const [name, text] of Object.entries(filesOf("oxidized")))
      expect(imported({ file: text }).fabric.devices[0]?.platform?.replace("-", "")).toBe(name.split("-")[0]);
  });

  test("IOS routers share a VRRP group on routed ports", () => {
    expect(gatewaysOf(imported(filesOf("ios")).fabric)).toMatchObject([
      { kind: "vrrp", address: "192.168.1.254", members: { BR1: 110, BR2: 100 } },
    ]);
  });

  test("Cumulus pairs have their anycast gateways", () => {
    expect(gatewaysOf(imported(filesOf("cumulus-clag")).fabric)).toEqual([
      { vlan: 10, kind: "anycast", address: "192.168.10.1", members: { Leaf1: null, Leaf2: null } },
      { vlan: 20, kind: "anycast", address: "192.168.20.1", members: { Leaf3: null, Leaf4: null } },
    ]);
  });

  test("Junos pairs with EVPN multihoming need no peer link", () => {
    const { fabric } = imported(filesOf("junos-esi"));
    expect(fabric.devices.map(({ vlans }) => vlans?.length)).toEqual([40, 40, 40, 40]);
    expect(fabric.links).toHaveLength(8);
    expect(checkFabric(indexFabric(fabric)).filter(({ severity }) => severity !== "info")).toEqual([]);
  });

  const unchanged = new Map<string, Fabric>();
  test.each(Object.entries(savedForms))("%s: the result stays the same", (_form, save) => {
    for (const design of ["eos-mlag", "aoscx-vsx", "nxos-vpc-hsrp", "ios", "junos-esi", "cumulus-clag"]) {
      const files = Object.entries(filesOf(design)).map(([name, text]) => ({ name, text }));
      expect(importConfigs(files.map(({ name, text }) => ({ name, text: save(text) }))).fabric).toEqual(
        remembered(unchanged, design, () => importConfigs(files).fabric),
      );
    }
  });
});
