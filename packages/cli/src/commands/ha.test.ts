import { Command } from "commander";
import { expect, it, vi } from "vitest";
import { addHaCommands } from "./ha.ts";

const { printJson } = vi.hoisted(() => ({ printJson: vi.fn<(value: unknown) => void>() }));

vi.mock("../output/print.ts", () => ({ printJson }));
vi.mock("../access/open-client.ts", () => {
  const hosts = [{ name: "kvm1" }, { name: "pve1", manager: { product: "proxmox" } }];
  const call = async (operation: string, { params }: { readonly params?: { readonly name: string } }) =>
    operation === "snapshot.show" ? { hosts } : { host: params?.name };
  return {
    withClient: async (_options: unknown, _needs: unknown, use: (access: unknown) => Promise<unknown>) =>
      await use({ client: { call }, isEmbedded: false }),
  };
});

it("failover explain without a name skips the hosts of Proxmox VE and vSphere", async () => {
  const program = new Command().option("--json");
  addHaCommands(program);
  await program.parseAsync(["--json", "failover", "explain"], { from: "user" });
  expect(printJson).toHaveBeenCalledWith({ hosts: [{ host: "kvm1" }] });
});
