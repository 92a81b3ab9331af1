import { domByUuid, parseXml, readReferences } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { expect, test } from "vitest";
import { resumeVm } from "../resume-vm.ts";
import { withoutTargetChoices } from "../target-choices.ts";

const never = new AbortController().signal;
const id = vmId("00000000-0000-4000-8000-000000000001");
const domain = (devices: string, more = ""): string =>
  `<domain type='kvm'><name>a</name><uuid>${id}</uuid><memory>1024</memory><vcpu>1</vcpu>
<os><type arch='x86_64'>hvm</type></os>${more}<devices>${devices}</devices></domain>`;
const listening = (address: string): string =>
  domain(`<graphics type='vnc' autoport='yes'><listen type='address' ${address}/></graphics>`);

test.each([
  ["qemu.conf", "", 0],
  ["the definition", "address='192.0.2.1'", 1],
])("a console address from %s", async (_origin, migratable, count) => {
  const connection = { call: async () => ({ xml: listening(migratable) }) } as unknown as Connection;
  const running = readReferences(parseXml(listening("address='192.0.2.1'")));
  const needed = await withoutTargetChoices(connection, domByUuid(id), running, never);
  expect(needed.filter(({ kind }) => kind === "listen-address")).toHaveLength(count);
});

test.each([
  [60, "utc", "connected", true],
  [-3600, "utc", "connected", false],
  [60, "variable", "connected", false],
  [60, "utc", "disconnected", false],
])(
  "a resume with a lag of %i s, the offset %s and a %s agent sets the clock: %s",
  async (lagS, offset, state, isSet) => {
    const agent = `<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0' state='${state}'/></channel>`;
    const commands: string[] = [];
    const call = async (_name: string, { command = "" }: { readonly command?: string }) => {
      commands.push(command);
      return {
        xml: domain(agent, `<clock offset='${offset}'/>`),
        result: `{"return":${(Date.now() - lagS * 1000) * 1e6}}`,
      };
    };
    await resumeVm({ call } as unknown as Connection, id, never);
    expect(commands.join().includes("guest-set-time")).toBe(isSet);
  },
);
