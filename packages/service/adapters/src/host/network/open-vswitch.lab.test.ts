/** Runs the commands for Open vSwitch against its real daemons, with a datapath that touches no device of the machine. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { teachBridge } from "./send-frames.ts";
import { shellNetwork } from "./shell-network.ts";

const never = new AbortController().signal;

test.runIf(process.getuid?.() === 0)(
  "Open vSwitch lists all its bridges, and learns the addresses of a guest",
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "tl-ovs-"));
    const settings = ["RUN", "DB", "LOG"].map((name) => `OVS_${name}DIR=${folder}`);
    const run = (script: string): void =>
      void execFileSync("unshare", ["--net", "env", ...settings, "sh", "-ec", script], { stdio: "ignore" });
    onTestFinished(() => {
      run('kill $(cat "$OVS_RUNDIR"/*.pid)');
      rmSync(folder, { recursive: true, force: true });
    });
    run(`ovsdb-tool create; ovsdb-server --remote=punix:db.sock --pidfile --detach; ovs-vsctl --no-wait init
ovs-vswitchd --enable-dummy=override --disable-system --pidfile --detach
ovs-vsctl $(seq -f '-- add-br br%g' 20) -- set bridge br2 stp_enable=true -- add-port br9 vnet0 tag=10 -- add-port br9 vnet1`);
    const shell = commandShell("h1", ["env", ...settings]);
    const listed = await shellNetwork(shell).openVSwitchBridges(never);
    const bridges = listed.known ? listed.value : [];
    expect(bridges).toHaveLength(20);
    expect(bridges.filter(({ runsSpanningTree }) => runsSpanningTree === true)).toMatchObject([{ name: "br2" }]);
    expect(bridges.at(-1)).toMatchObject({ name: "br9", interfaces: ["vnet0", "vnet1"] });

    const [bridge, mac] = [{ name: "br9", make: "openvswitch" }, "02:00:00:00:00:36"] as const;
    await teachBridge(shell, bridge, "vnet0", [{ mac, tag: 0 }], never);
    await teachBridge(shell, bridge, "vnet1", [{ mac, tag: 40 }], never);
    expect(await shellNetwork(shell).openVSwitchMacTable("br9", never)).toMatchObject({
      value: [
        { mac, port: "vnet0", vlan: 10 },
        { mac, port: "vnet1", vlan: 40 },
      ],
    });
  },
);
