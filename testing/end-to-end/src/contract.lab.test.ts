/** Runs the contract tests on real hosts. If only the simulator passes, the simulator is wrong. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { realWorld } from "@trunkline/adapters";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { ContractHarness } from "@trunkline/contracts";
import { hypervisorContract, hostEnvironmentContract, transferContract, vmPowerContract } from "@trunkline/contracts";
import { expectRunsOnceOn } from "./testing/faults.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `c${process.pid}`;
const twoHosts = new URL("../../lab/topologies/two-hosts.yaml", import.meta.url);
const vmName = "vm1";
const run = promisify(execFile);
const never = new AbortController().signal;

describe.skipIf(!isRoot)("contract tests on real hosts", () => {
  let folder: string;
  let lab: Lab;
  let world: World;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "tl-contract-"));
    const topology = join(folder, "quiet-guest.yaml");
    // These transfers do not slow the guest down. On a busy machine, it would write faster than the lab's switch forwards.
    writeFileSync(topology, readFileSync(twoHosts, "utf8").replace(/rateMiBps: \d+/, "rateMiBps: 0"));
    await labUp({ name, topology });
    lab = openLab(name);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  beforeEach(() => {
    world = realWorld(lab.inventory());
  });

  afterEach(async () => {
    await world.close();
  });

  const allClauses = [...hypervisorContract, ...vmPowerContract, ...transferContract, ...hostEnvironmentContract];
  test.each(allClauses)("$duty", async ({ check }) => {
    await expect(check(await harness())).resolves.toBeUndefined();
  });

  test("the guest still runs on exactly one host after the contract tests", async () => {
    const { source } = await harness();
    await expect(expectRunsOnceOn(lab, source, vmName)).resolves.toBeUndefined();
  });

  describe("with a VNC console in the stored definition", () => {
    beforeAll(async () => {
      const { definition } = vmPlan();
      const file = `${definition}.stored`;
      const screen = '<graphics type="vnc" port="-1"/><video><model type="vga"/></video>';
      writeFileSync(file, readFileSync(definition, "utf8").replace("</devices>", `${screen}</devices>`));
      world = realWorld(lab.inventory());
      const { source } = await harness();
      await run("virsh", ["-c", uriOf(source), "define", file]);
      await world.close();
    });

    test.each(vmPowerContract)("$duty", async ({ check }) => {
      await expect(check(await harness())).resolves.toBeUndefined();
    });
  });

  async function harness(): Promise<ContractHarness> {
    const hosts = world.inventory.hosts.map((host) => host.name);
    const lists = await Promise.all(hosts.map(async (host) => await world.hypervisor(host).listVms(never)));
    const found = lists.flat().find((vm) => vm.name === vmName && vm.power === "running");
    if (found === undefined) throw new Error(`${vmName} runs nowhere`);
    const target = hosts.find((host) => host !== found.host) ?? hostName("none");
    return {
      world,
      source: found.host,
      target,
      vm: found.id,
      vmName,
      isPersistent: found.persistent,
      silence: async (host) => {
        await lab.killLibvirtd(host);
      },
      restore: async (host) => {
        await lab.startLibvirtd(host);
      },
      stopVm: async (host) => {
        await run("virsh", ["-c", uriOf(host), "destroy", vmName]);
      },
      startVm: async (host) => {
        await lab.startVm(vmName, host);
      },
    };
  }

  function vmPlan(): Lab["plan"]["vms"][number] {
    const found = lab.plan.vms.find((vm) => vm.name === vmName);
    if (found === undefined) throw new Error(`the lab has no ${vmName}`);
    return found;
  }

  function uriOf(host: HostName): string {
    return world.inventory.hosts.find((candidate) => candidate.name === host)?.uri ?? "";
  }
});
