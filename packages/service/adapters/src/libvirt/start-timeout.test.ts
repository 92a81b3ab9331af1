import { domainState, encodeAnswer, LibvirtError, remoteErrorCode } from "@trunkline/libvirt";
import { hostName, powerTimeoutMs, vmId } from "@trunkline/model";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { SmallLibvirt, smallVm, uuidOf } from "./small-libvirt.fixture.ts";
import { startError } from "./start-timeout.ts";

const never = new AbortController().signal;
let libvirt: SmallLibvirt;
let hypervisor: LibvirtHypervisor;
beforeEach(() => {
  libvirt = new SmallLibvirt("h1", [smallVm(1, { power: "shutoff" })]);
  hypervisor = new LibvirtHypervisor(libvirt.host);
});
afterEach(async () => {
  await hypervisor.close();
  await libvirt.remove();
});

it("the start timeout is longer than libvirt's own: 30 s, and 1 s for each GiB of memory", () => {
  for (const memoryGiB of [1, 64, 1024, 6144])
    expect(powerTimeoutMs(memoryGiB * 1024)).toBeGreaterThan((30 + memoryGiB) * 1000);
});

it.each([
  ["is still being started by an earlier call", remoteErrorCode.operationTimeout, "host.unreachable"],
  ["cannot be started", remoteErrorCode.operationFailed, "host.failed"],
])("reports whether the VM %s", async (_, refuse, code) => {
  libvirt.changes = {
    domainGetMaxMemory: () => encodeAnswer("domainGetMaxMemory", { memoryKiB: 4_194_304n }),
    domainCreateWithFlags: () => ({ refuse }),
  };
  await libvirt.start();
  await expect(hypervisor.start(vmId(uuidOf(1)), never)).rejects.toMatchObject({ code });
  expect(libvirt.calls).toContain("domainGetMaxMemory");
});

it.each(["libvirt.timeout", "libvirt.aborted", "libvirt.closed"] as const)(
  "reports an unknown state, not a failed start, after %s",
  (code) => {
    const cause = new LibvirtError(code, "no answer");
    expect(startError(hostName("h1"), "start the VM", cause)).toMatchObject({
      code: "host.unreachable",
      message: expect.stringContaining("may still be working on it"),
    });
  },
);

it.each([
  ["Failed to terminate process 7 with SIGKILL: Device or resource busy", "fulfilled"],
  ["the domain is not running", "rejected"],
])("a power-off follows the VM's state only if its QEMU still exits: %s", async (message, status) => {
  const states = [domainState.running, domainState.shutoff];
  libvirt.changes = {
    domainDestroy: () => ({ refuse: remoteErrorCode.operationFailed, message }),
    domainGetState: () => encodeAnswer("domainGetState", { state: states.shift() ?? 0, reason: 0 }),
  };
  await libvirt.start();
  expect(await Promise.allSettled([hypervisor.powerOff(vmId(uuidOf(1)), never)])).toMatchObject([{ status }]);
  expect(states).toHaveLength(status === "fulfilled" ? 0 : 2);
});
