import { LibvirtError, encodeAnswer, remoteErrorCode } from "@trunkline/libvirt";
import { hostName, vmId } from "@trunkline/model";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { SmallLibvirt, smallVm, uuidOf } from "./small-libvirt.fixture.ts";
import { startError, startTimeoutMs } from "./start-timeout.ts";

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
    expect(startTimeoutMs(memoryGiB * 1024)).toBeGreaterThan((30 + memoryGiB) * 1000);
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
