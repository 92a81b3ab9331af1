/** Recorded output of a leaf and a border switch with FRR 8.4.4. */
import { readFileSync } from "node:fs";
import { evpnContract } from "@trunkline/contracts";
import { describe, expect, it } from "vitest";
import type { HostShell } from "../shell/host-shell.ts";
import { frrSwitch } from "./frr-switch.ts";

type Printed = Readonly<Record<string, unknown>>;
const recorded = JSON.parse(readFileSync(new URL("__fixtures__/frr-8.4.json", import.meta.url), "utf8")) as Readonly<
  Record<"leaf1" | "edge", Printed>
>;

const { signal } = new AbortController();
const [mac, remote] = ["52:54:00:81:11:51", "52:54:00:81:11:52"];
const address = "10.81.110.51";

const textOf = (output: unknown): string => (typeof output === "string" ? output : (JSON.stringify(output) ?? ""));

/** Answers each command of the script with its recorded output, or with an empty line. */
const shellPrinting = (prints: Printed, scripts: string[] = []): HostShell => ({
  run: async (command) => {
    const script = command.at(-1) ?? "";
    scripts.push(script);
    const queries = [...script.matchAll(/(?:-c|date) '([^']+)' 2>\/dev\/null/g)].map(([, query = ""]) => query);
    const answers = queries.map((query) => `${textOf(prints[query])}\n--trunkline--\n`);
    return await Promise.resolve({ status: 0, stdout: answers.join(""), stderr: "" });
  },
});

describe("an FRR leaf switch", () => {
  it.each(evpnContract.map(({ duty, check }) => [duty, check] as const))("%s", async (_, check) => {
    let isSilent = false;
    const shell = shellPrinting(recorded.leaf1);
    const leaf = frrSwitch("leaf1", {
      run: async (...scripts) =>
        isSilent ? { status: 255, stdout: "", stderr: "Connection refused" } : await shell.run(...scripts),
    });
    const setSilent = (silent: boolean) => async (): Promise<void> => {
      isSilent = silent;
      await Promise.resolve();
    };
    await expect(
      check({ leaf, mac, address, silence: setSilent(true), restore: setSilent(false) }),
    ).resolves.toBeUndefined();
  });

  it("reports locations and move counts of VMs, and the settings of duplicate detection", async () => {
    const evpnTable = await frrSwitch("leaf1", shellPrinting(recorded.leaf1)).lookUp([mac, remote], signal);
    expect(evpnTable).toEqual({
      device: "leaf1",
      vteps: ["10.81.255.1"],
      macs: [
        { mac, vni: 10_110, place: { kind: "local", port: "h1-web" }, sequence: 0, isDuplicate: false },
        {
          mac: remote,
          vni: 10_110,
          place: { kind: "remote", vtep: "10.81.255.2" },
          sequence: 0,

          isDuplicate: false,
        },
      ],
      addresses: [
        { address: "10.81.110.52", mac: remote, vni: 10_110, place: "remote" },
        { address, mac, vni: 10_110, place: "local" },
      ],
      detection: { moves: 5, withinS: 180, freezeS: 0 },
    });
  });

  it("uses the given socket folder, and pings a VM in the VRF of its segment", async () => {
    const scripts: string[] = [];
    const [bridging, routing] = recorded.leaf1["show evpn vni detail json"] as readonly Printed[];
    const prints = { ...recorded.leaf1, "show evpn vni detail json": [{ ...bridging, vrf: "red" }, routing] };
    const leaf = frrSwitch("leaf1", shellPrinting(prints, scripts), "/run/other");
    await leaf.lookUp([mac], signal);
    await leaf.ask(address, signal);
    await leaf.ask("10.0.0.1; reboot", signal);
    expect(scripts[0]).toContain("vtysh --vty_socket /run/other -c 'show evpn'");
    expect(scripts.filter((script) => script.includes("ping"))).toEqual([
      "ip vrf exec red ping -4 -c1 -W1 10.81.110.51 >/dev/null 2>&1; true",
    ]);
  });

  it("takes a remote VM's move count from the remote sequence number, and omits link-local addresses", async () => {
    const macs = { [mac]: { type: "remote", remoteVtep: "10.81.255.2", localSequence: 2, remoteSequence: 1 } };
    const neighbours = { "fe80::5054:ff:fe81:1151": { type: "remote", mac }, [address]: { type: "remote", mac } };
    const prints = {
      ...recorded.leaf1,
      "show evpn mac vni all json": { 10110: { macs } },
      "show evpn arp-cache vni all json": { 10110: { numArpNd: 2, ...neighbours } },
    };
    const evpnTable = await frrSwitch("leaf1", shellPrinting(prints)).lookUp([mac], signal);
    expect(evpnTable?.macs[0]?.sequence).toBe(1);
    expect(evpnTable?.addresses.map((one) => one.address)).toEqual([address]);
  });

  it.each([
    [
      "with the leaf switches that share it",
      [{ esi: "03:44:38:39:ff:ff:01:00:00:01", vteps: [{ vtep: "10.81.255.2" }] }],
      ["10.81.255.2"],
    ],
    ["whose leaf switches are not listed", undefined, []],
  ])("reports a VM behind an Ethernet segment %s", async (_, segments, segmentVteps) => {
    const remoteEs = "03:44:38:39:ff:ff:01:00:00:01";
    const macs = { [mac]: { type: "remote", remoteEs, localSequence: 0, remoteSequence: 3, isDuplicate: true } };
    const prints = {
      ...recorded.leaf1,
      "show evpn mac vni all json": { 10110: { macs } },
      "show evpn es json": segments,
    };
    expect((await frrSwitch("leaf1", shellPrinting(prints)).lookUp([mac], signal))?.macs).toEqual([
      {
        mac,
        vni: 10_110,
        place: { kind: "remote", vtep: remoteEs, segmentVteps },
        sequence: 3,
        isDuplicate: true,
      },
    ]);
  });

  it("reads the switch's time in the C locale, as FRR prints its times", async () => {
    const scripts: string[] = [];
    await frrSwitch("leaf1", shellPrinting(recorded.leaf1, scripts)).lookUp([mac], signal);
    expect(scripts.at(-1)).toMatch(/^env '?LC_ALL=C'? date /);
  });

  it("reports the recent moves that duplicate detection counts", async () => {
    const table = recorded.leaf1["show evpn mac vni all json"] as Record<string, { macs: Record<string, object> }>;
    const moved = { type: "local", intf: "h1-web", localSequence: 9, detectionCount: 3 };
    const macs = { ...table["10110"]?.macs, [mac]: moved };
    const recentMoves = async (text: string): Promise<unknown> => {
      const prints = {
        ...recorded.leaf1,
        "show evpn mac vni all json": { 10110: { macs } },
        [`show evpn mac vni 10110 mac ${mac}`]: text,
        "+%a %b %e %T %Y": "Tue Nov  6 18:56:10 2018",
      };
      const evpnTable = await frrSwitch("leaf1", shellPrinting(prints)).lookUp([mac], signal);
      return evpnTable?.macs[0]?.recent;
    };
    const counting = " Duplicate detection started at Tue Nov  6 18:55:05 2018\n, detection count 3";
    expect(await recentMoves(`MAC: ${mac}\n${counting}\n`)).toEqual({ moves: 3, firstAgoS: 65 });
    expect(await recentMoves(`MAC: ${mac}\n`)).toBeUndefined();
  });

  it("reports a static MAC entry as fixed", async () => {
    const query = `show evpn mac vni 10110 mac ${mac}`;
    const prints = { ...recorded.leaf1, [query]: `MAC: ${mac}\n Intf: h1-web(2) VLAN: 0 Sticky Mac \n` };
    const evpnTable = await frrSwitch("leaf1", shellPrinting(prints)).lookUp([mac], signal);
    expect(evpnTable?.macs[0]).toMatchObject({ mac, isFixed: true });
  });

  it("reads whether duplicates are frozen for some time, permanently, or not detected", async () => {
    const detectionOf = async (detection: string): Promise<unknown> =>
      (await frrSwitch("leaf1", shellPrinting({ ...recorded.leaf1, "show evpn": detection })).lookUp([mac], signal))
        ?.detection;
    const on = "Duplicate address detection: Enable\n  Detection max-moves 5, time 180\n";
    expect(await detectionOf(`${on}  Detection freeze 30\n`)).toEqual({ moves: 5, withinS: 180, freezeS: 30 });
    expect(await detectionOf(`${on}  Detection freeze permanent\n`)).toEqual({
      moves: 5,
      withinS: 180,
      freezeS: "for-good",
    });
    expect(await detectionOf("Duplicate address detection: Disable\n  Detection max-moves 5, time 180\n")).toBeNull();
    expect(await detectionOf("")).toBeUndefined();
  });
});

describe("other FRR switches", () => {
  it("a border switch has no VMs, but host routes to them", async () => {
    const edge = frrSwitch("edge", shellPrinting(recorded.edge));
    expect(await edge.lookUp([mac], signal)).toMatchObject({ vteps: ["10.81.255.9"], macs: [], addresses: [] });
    expect(await edge.routesTo([address, "no address"], signal)).toEqual([
      { device: "edge", address, vteps: ["10.81.255.1"] },
    ]);
  });

  it("an IPv6 host route has the same tunnel endpoints", async () => {
    const query = "show ipv6 route vrf all fd00:10:81:110::51/128 json";
    const tunnelEndpoints = async (ip: string): Promise<unknown> => {
      const routes = { "fd00:10:81:110::51/128": [{ nexthops: [{ ip }] }] };
      const edge = frrSwitch("edge", shellPrinting({ ...recorded.edge, [query]: routes }));
      return (await edge.routesTo(["fd00:10:81:110::51"], signal))[0]?.vteps;
    };
    expect(await tunnelEndpoints("::ffff:a51:ff02")).toEqual(["10.81.255.2"]);
    expect(await tunnelEndpoints("::ffff:10.81.255.2")).toEqual(["10.81.255.2"]);
    expect(await tunnelEndpoints("fd00::2")).toEqual(["fd00::2"]);
  });

  it("a missing host route gives an empty list, a missing answer gives nothing", async () => {
    const query = `show ip route vrf all ${address}/32 json`;
    const none = frrSwitch("edge", shellPrinting({ ...recorded.edge, [query]: {} }));
    expect(await none.routesTo([address], signal)).toEqual([{ device: "edge", address, vteps: [] }]);
    expect(await frrSwitch("edge", shellPrinting({})).routesTo([address], signal)).toEqual([]);
  });

  it("a switch without FRR or without VNIs returns nothing", async () => {
    expect(await frrSwitch("sw", shellPrinting({})).lookUp([mac], signal)).toBeUndefined();
    expect(
      await frrSwitch("sw", shellPrinting({ "show evpn vni detail json": {} })).lookUp([mac], signal),
    ).toBeUndefined();
  });
});
