/**
 * Intel's TCO watchdog needs two timeouts for a reset, which sanlock 3.8.5 does not know. The tests build on each other,
 * and print the times of each failover.
 */
import { describe, expect, test } from "vitest";
import { leasePath } from "./testing/guest-hosts.fixture.ts";
import { LeasedHosts, caseMs, eventually } from "./testing/leased-hosts.fixture.ts";

const identityFile = "/sys/class/watchdog/watchdog0/identity";

describe.skipIf(process.getuid?.() !== 0)("hosts with sanlock and different watchdogs", { timeout: caseMs }, () => {
  const cluster = new LeasedHosts({ intelHost: "h1", sectorBytes: 4_096 });

  test("ha prepare writes only the first MiB of a disk with sectors of 4096 bytes", async () => {
    const { hosts } = cluster;
    expect(await hosts.on("h1", `blockdev --getss ${leasePath}`)).toBe("4096");
    await hosts.on("h1", `yes | dd of=${leasePath} bs=1M seek=1 count=15 iflag=fullblock oflag=direct`);
    const rest = `dd if=${leasePath} bs=1M skip=1 iflag=direct | cksum`;
    const before = await hosts.on("h1", rest);
    await cluster.prepare();
    expect(await hosts.on("h1", rest)).toBe(before);
  });

  test.each(["iTCO_wdt", "i6300ESB timer"])(
    "%s resets an isolated host before its VMs start elsewhere",
    async (name) => {
      await eventually(async () => expect(await cluster.hosts.on(cluster.busy, `cat ${identityFile}`)).toBe(name));
      // A host with a network would answer until its reset, so the controller would not depend on the lease's time.
      await cluster.expectFailover("the loss of storage and network", 1, async (host, isOn) => {
        cluster.hosts.setStorage(host, !isOn);
        await cluster.hosts.setNetwork(host, !isOn);
      });
    },
  );

  test("an unknown watchdog is a proof only after ha prepare --try-watchdog has measured it", async () => {
    const { hosts, empty } = cluster;
    const rename = `echo wdat_wdt >/run/identity && mount --bind /run/identity ${identityFile}`;
    const protection = async () => (await cluster.status()).protection?.find(({ host }) => host === empty);
    await hosts.on(empty, rename);
    await eventually(async () => expect((await protection())?.why).toContain("not known when its watchdog wdat_wdt"));

    const resets = hosts.resets.length;
    await cluster.trunkline("host", "maintenance", "enter", empty);
    const printed = await cluster.trunkline("ha", "prepare", empty, "--try-watchdog", "--yes");
    expect(printed).toContain(`its watchdog reset ${empty}`);
    expect(hosts.resets.slice(resets).map(({ host }) => host)).toEqual([empty]);
    await eventually(async () => await hosts.on(empty, rename));
    const trial = await hosts.on(empty, "grep -a alive /etc/trunkline/watchdog-trial | tail -n 1");
    const aliveS = Number(trial.split(":")[1]);
    process.stdout.write(`${aliveS} s: from the end of wdmd until the last record of the host\n`);
    // 80 s until the lease is lost, the measured time with its margin, and one renewal until other hosts notice it.
    await eventually(async () =>
      expect(await protection()).toMatchObject({ by: "lease", withinS: Math.max(160, aliveS + 105) }),
    );
  });
});
