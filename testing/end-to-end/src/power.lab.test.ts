/** Controls the power of lab hosts through the IPMI simulator of OpenIPMI and the lab's Redfish service. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realWorld, systemClock } from "@trunkline/adapters";
import { judgePower } from "@trunkline/controller";
import { labDown, labStatus, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { PowerAccess, PowerMethod } from "@trunkline/model";
import type { PowerControl, PowerReading, World } from "@trunkline/ports";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { powerContract } from "@trunkline/contracts";

const isRoot = process.getuid?.() === 0;
const name = `p${process.pid}`;
const never = new AbortController().signal;
/** A host without VMs. */
const empty = hostName("h2");

describe.skipIf(!isRoot)("power control of lab hosts", () => {
  let lab: Lab;
  let world: World;
  let folder: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "trunkline-power-"));
    await labUp({ name, topology: join(import.meta.dirname, "testing/two-hosts-bmc.yaml") });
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

  const controlOf = (method: PowerMethod, on: World = world): PowerControl => {
    const found = on.power(empty).find((control) => control.method === method);
    if (found === undefined) throw new Error(`${empty} has no power control ${method}`);
    return found;
  };
  /** The same hosts with changed settings for their power controls. */
  const worldWith = (change: (access: PowerAccess) => PowerAccess): World => {
    const inventory = lab.inventory();
    return realWorld({
      ...inventory,
      hosts: inventory.hosts.map((host) => ({ ...host, power: (host.power ?? []).map(change) })),
    });
  };
  const verdict = async (readings: readonly PowerReading[]): Promise<string> => {
    const facts = await world.hypervisor(empty).facts(never);
    return judgePower(readings, { answers: true, hostUuid: facts.hostUuid }).power;
  };
  const answers = async (): Promise<boolean> =>
    await world
      .hypervisor(empty)
      .facts(never)
      .then(
        () => true,
        () => false,
      );

  describe.each(["ipmi", "redfish"] as const)("by %s", (method) => {
    test.each(powerContract)("$duty", async ({ check }) => {
      const harness = {
        power: controlOf(method),
        clock: systemClock,
        isOn: async () => lab.hostPower(empty) === "on",
        silence: async () => lab.silenceController(empty),
        restore: async () => lab.wakeController(empty),
      };
      await expect(check(harness)).resolves.toBeUndefined();
    });

    test("a host that is shut down runs no daemons, and its libvirt answers again after the host was woken", async () => {
      await expect.poll(answers, pollOptions).toBe(true);
      await controlOf(method).powerOff("shut-down", never);
      await expect.poll(() => lab.hostPower(empty), pollOptions).toBe("off");
      expect(lab.libvirtdPid(empty)).toBeUndefined();
      expect(await answers()).toBe(false);
      const { hosts } = await labStatus(name);
      expect(hosts.map((host) => [host.name, host.power, host.state])).toEqual([
        ["h1", "on", "up"],
        [empty, "off", "down"],
      ]);
      expect(await world.system(empty)?.responds(never)).toBe(false);
      await controlOf(method).powerOn(never);
      await expect.poll(answers, pollOptions).toBe(true);
    });

    test("with a wrong password, the power state is unknown, orders are refused, and messages do not contain the password", async () => {
      const passwordFile = join(folder, "wrong");
      writeFileSync(passwordFile, "richtig-8", { mode: 0o600 });
      const stranger = worldWith((access) => ({ ...access, passwordFile }));
      const reading = await controlOf(method, stranger).read(never);
      expect(reading).toMatchObject({ state: "unknown" });
      expect(JSON.stringify(reading)).not.toContain("richtig-8");
      await expect(controlOf(method, stranger).powerOff("cut", never)).rejects.toMatchObject({ code: "power.refused" });
      expect(lab.hostPower(empty)).toBe("on");
      await stranger.close();
    });

    test("a power control that reports a running host as off is not trusted", async () => {
      lab.breakPower(empty, "says-off");
      try {
        await expect.poll(async () => (await controlOf(method).read(never)).state, pollOptions).toBe("off");
        expect(await verdict([await controlOf(method).read(never)])).toBe("unknown");
        expect(await controlOf(method).check(never)).toMatchObject([{ severity: "block" }]);
      } finally {
        lab.breakPower(empty, undefined);
      }
      await expect.poll(async () => (await controlOf(method).read(never)).state, pollOptions).toBe("on");
    });

    test("a power control that belongs to another machine is not trusted", async () => {
      const facts = await world.hypervisor(hostName("h1")).facts(never);
      const { machineUuid } = await controlOf(method).read(never);
      expect(machineUuid).toBeDefined();
      const reading = { state: "on", machineUuid } as const;
      expect(judgePower([reading], { answers: true, hostUuid: facts.hostUuid }).power).toBe("unknown");
      expect(await verdict([reading])).toBe("on");
    });
  });

  test("an expired certificate is refused before a password is sent, unless it is pinned", async () => {
    await lab.renewController(empty, 0);
    const unpinned = controlOf(
      "redfish",
      worldWith((access) => ({ ...access, fingerprint: undefined })),
    );
    const power = (): PowerControl =>
      controlOf(
        "redfish",
        worldWith((access) => access),
      );
    const why = async (): Promise<string | undefined> => (await unpinned.read(never)).why;
    await expect.poll(why, pollOptions).toMatch(/expired/);
    await expect(unpinned.powerOff("cut", never)).rejects.toMatchObject({ code: "power.untrusted" });
    expect(lab.hostPower(empty)).toBe("on");
    expect((await power().read(never)).state).toBe("on");
    await lab.renewController(empty, 1);
    await expect.poll(async () => (await power().read(never)).state, pollOptions).toBe("on");
  });

  test("VMs end when the power of their host is cut, and `lab up` starts the host and its VMs again", async () => {
    const power = world.power(hostName("h1"))[0];
    await power?.powerOff("cut", never);
    await expect.poll(() => lab.hostPower("h1"), pollOptions).toBe("off");
    expect(await lab.qemuPids("h1", "vm1")).toEqual([]);
    await labUp({ name, topology: join(import.meta.dirname, "testing/two-hosts-bmc.yaml") });
    const { hosts, vms } = await labStatus(name);
    expect(hosts.map((host) => [host.power, host.state])).toEqual([
      ["on", "up"],
      ["on", "up"],
    ]);
    expect(vms).toMatchObject([{ name: "vm1", host: "h1", state: "running" }]);
  });
});

/** Long enough for a busy machine. */
const pollOptions = { timeout: 120_000, interval: 250 };
