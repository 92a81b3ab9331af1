import { hostName, vmId } from "@trunkline/model";
import type { HostName, VmSummary } from "@trunkline/model";
import type { FirmwareFiles, World } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { copyUefiVariables } from "../definitions/vm-files.ts";
import { checkPausedFiles } from "./check-vm-files.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const vm = { id: vmId("00000000-0000-4000-8000-000000000001"), name: "web", host: h1 } as VmSummary;
const variablesPath = "/var/lib/libvirt/qemu/nvram/web_VARS.fd";

/** @param variables the content of the VM's file on each host that has a shell; null if the file does not exist. */
function worldWith(variables: Map<HostName, string | null>, isUefi = true): World {
  const firmware = (host: HostName): Partial<FirmwareFiles> => ({
    readUefiVariables: async () => {
      const base64 = variables.get(host);
      return typeof base64 === "string" ? { kind: "read", base64 } : { kind: "absent", why: "no such file" };
    },
    writeUefiVariables: async ({ base64 }) => {
      variables.set(host, base64);
      return null;
    },
  });
  return {
    hypervisor: () => ({ storedDefinition: async () => (isUefi ? { uefiVariables: variablesPath } : {}) }),
    firmware: (host: HostName) => (variables.has(host) ? firmware(host) : undefined),
  } as unknown as World;
}

describe("the migration of a paused VM", () => {
  it.each([null, "T0xE"])("copies its UEFI variables to the target, which has %s", async (onTarget) => {
    const variables = new Map([
      [h1, "TkVX"],
      [h2, onTarget],
    ]);
    const world = worldWith(variables);
    expect(await checkPausedFiles(world, vm, h2, never)).toMatchObject([{ rule: "vm-files", severity: "pass" }]);
    await copyUefiVariables(world, [h1, h2], vm.id, never);
    expect(variables.get(h2)).toBe("TkVX");
  });

  it.each([h1, h2])("is blocked if the VM has UEFI variables and only %s has a shell", async (host) => {
    expect(await checkPausedFiles(worldWith(new Map([[host, "TkVX"]])), vm, h2, never)).toMatchObject([
      { rule: "vm-files", severity: "block", fix: expect.stringContaining("resume web first") as string },
    ]);
  });

  it("needs no shell if the VM boots with a BIOS", async () => {
    expect(await checkPausedFiles(worldWith(new Map(), false), vm, h2, never)).toEqual([]);
  });
});
