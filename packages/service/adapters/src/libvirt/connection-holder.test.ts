import { expect, onTestFinished, test } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { SmallLibvirt } from "./small-libvirt.fixture.ts";

const never = new AbortController().signal;

test("a question after the end of a command opens no new connection", async () => {
  const libvirt = new SmallLibvirt("h1", []);
  await libvirt.start();
  onTestFinished(async () => await libvirt.remove());
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  await hypervisor.open(never);
  const { accepted } = libvirt;
  await hypervisor.close();
  await expect(hypervisor.networks(never)).rejects.toThrow("Trunkline has closed its connection");
  expect(libvirt.accepted).toBe(accepted);
});
