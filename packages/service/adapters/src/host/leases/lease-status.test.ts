/** From sanlock's output to the controller's verdict about a lease. */
import { hostName } from "@trunkline/model";
import { expect, it } from "vitest";
import { leaseReadingOf } from "../../../../controller/src/failover/read-lease.ts";
import { leaseStatusIn } from "./lease-status.ts";

const host = hostName("kvm1");
const readingIn = (text: string) => leaseReadingOf(host, leaseStatusIn(text));
/** Output of sanlock 3.8.5, shortened, beside a lockspace of libvirt. */
const answer = `== status
daemon kvm1
    our_host_name=kvm1
    use_watchdog=1
    monotime=3059
    version_str=3.8.5
p -1 helper
    ci=0
    fd=5
s __LIBVIRT__DISKS__:7:/var/lib/libvirt/sanlock/__LIBVIRT__DISKS__:0
    io_timeout=10
    host_generation=9
    external_used=0
s trunkline:1:/dev/vg/lease:0
    list=spaces
    io_timeout=2
    host_generation=1
    external_used=1
    renewal_last_success=3054
== states
s __LIBVIRT__DISKS__:7:/var/lib/libvirt/sanlock/__LIBVIRT__DISKS__:0
h 2 gen 9 timestamp 3054 LIVE
s trunkline:1:/dev/vg/lease:0 
h 1 gen 1 timestamp 3054 LIVE
h 2 gen 4 timestamp 3031 FAIL
== hosts
lockspace __LIBVIRT__DISKS__
2 timestamp 3054
    last_live=3054
    owner_id=2
    owner_name=other
lockspace trunkline
1 timestamp 3054
    last_check=3058
    last_live=3058
    owner_id=1
    owner_generation=1
    io_timeout=2
    owner_name=kvm1
2 timestamp 3031
    last_check=3058
    last_live=3031
    owner_id=2
    owner_generation=4
    io_timeout=2
    owner_name=kvm2
== renewals
timestamp=3054 read_ms=3 write_ms=5 next_timeouts=0 next_errors=0
== setup
LOCKSPACE=trunkline:1:/dev/vg/lease:0
IO_TIMEOUT=2
wanted
enabled
resettable
== watchdogs
watchdog0/identity:i6300ESB timer
watchdog0/state:active
watchdog0/timeout:60
watchdog1/state:inactive
watchdog1/timeout:30
`;

it("reads the host's lease, and the leases of the other hosts", () => {
  const reading = readingIn(answer);
  expect(reading?.own).toEqual({
    host,
    number: 1,
    generation: 1,
    owner: "kvm1",
    renewS: 4,
    deadAfterS: 76,
    problem: null,
    path: "/dev/vg/lease",
    acceptsReset: true,
    warnings: [],
  });
  expect(reading?.renewedAgoS).toBe(5);
  expect(reading?.seen.get(2)).toEqual({
    by: host,
    generation: 4,
    state: "FAIL",
    owner: "kvm2",
    renewedAgoS: 28,
    unchangedS: 27,
  });
});

it.each([
  ["without a watchdog", "use_watchdog=1", "use_watchdog=0"],
  ["without an active watchdog device", "state:active", "state:inactive"],
  ["with a watchdog that fires late", "timeout:60", "timeout:61"],
  ["with a watchdog that does not report its timeout", "watchdog0/timeout:60\n", ""],
  ["that is not marked as used", "generation=1\n    external_used=1", "generation=1\n    external_used=0"],
])("finds a lease %s, which proves nothing", (_, from, to) => {
  expect(readingIn(answer.replace(from, to))?.own.problem).toEqual(expect.any(String));
});

it("does not use what a host reports that cannot renew its own lease, or has none", () => {
  expect(readingIn(answer.replace("last_success=3054", "last_success=3051"))?.seen.size).toBe(0);
  expect(readingIn("")).toBeUndefined();
  expect(readingIn("== status\n== states\n== hosts\n")).toBeUndefined();
});

it.each([
  ["i6300ESB timer", "Software Watchdog", "software watchdog"],
  ["write_ms=5", "write_ms=1001", "took over 1 s"],
  ["enabled\n", "", "after its next boot"],
  ["resettable\n", "", "sanlk-resetd"],
])("warns if %j becomes %j", (from, to, warning) => {
  expect(readingIn(answer.replace(from, to))?.own.warnings).toEqual([expect.stringContaining(warning)]);
});

it("finds a prepared host that has not taken its lease, and whether it waits for the controller", () => {
  const joining = answer.replace("/dev/vg/lease:0\n    list=spaces", "/dev/vg/lease:0 ADD\n    list=add");
  const own = { number: 1, generation: 0, problem: expect.stringContaining("has not taken") as string };
  expect(readingIn(joining)).toMatchObject({ state: "missing", own });
  expect(readingIn(joining.replace("wanted\n", ""))).toMatchObject({ state: "waiting", own });
});

const device = (identity: string, timeoutS = 60, name = "watchdog0"): string =>
  `${name}/state:active\n${name}/timeout:${timeoutS}\n${name}/identity:${identity}\n`;
const trialOf = (devices: string, ...lines: readonly string[]): string =>
  `== trial\nboot:old\n${devices}${lines.join("\n")}\n== boot\nnew\n`;
const [intel, acpi, amd] = [device("iTCO_wdt"), device("wdat_wdt"), device("SP5100 TCO timer")];

// The lease is lost 16 s after the last renewal.
it.each([
  ["Intel's watchdog with sanlock 3.8", intel, "", 136],
  ["Intel's watchdog with the half timeout of sanlock 3.9", device("iTCO_wdt", 30), "", 76],
  ["AMD's watchdog", amd, "", 76],
  ["two active watchdogs", amd + device("iTCO_wdt", 60, "watchdog1"), "", 136],
  ["an unknown watchdog", acpi, "", "--try-watchdog kvm1"],
  ["a watchdog without a name", device(""), "", "not known when"],
  ["an unknown watchdog beside a known one", amd + device("wdat_wdt", 60, "watchdog1"), "", "not known when"],
  ["an unknown watchdog that was measured", acpi, trialOf(acpi, "alive:118", "alive:119", "alive:1"), 140],
  ["a trial with another timeout", acpi, trialOf(device("wdat_wdt", 30), "alive:59"), "not known when"],
  ["a trial of another watchdog", acpi, trialOf(amd, "alive:59"), "not known when"],
  ["a trial that a power cut has ended", acpi, trialOf(acpi, "alive:9"), "not known when"],
  ["a trial that still runs", acpi, trialOf(acpi, "alive:59").replace("new", "old"), "being tried"],
  ["a known watchdog that was as fast as expected", amd, trialOf(amd, "alive:61"), 76],
  ["a known watchdog that was slower than expected", amd, trialOf(amd, "alive:90"), 111],
  ["a known watchdog that did not fire", amd, trialOf(amd, "alive:199", "failed"), "did not reset it"],
  [
    "softdog without reboots",
    device("Software Watchdog"),
    "== softdog\noptions softdog soft_noboot=1\n",
    "soft_noboot",
  ],
])("finds the time until the reset with %s, or no proof", (_, devices, more, expected) => {
  const own = readingIn(`${answer.split("== watchdogs")[0]}${more}== watchdogs\n${devices}`)?.own;
  const wanted = typeof expected === "number" ? new RegExp(`^${expected}$`) : expected;
  expect(own?.problem ?? String(own?.deadAfterS)).toMatch(wanted);
});
