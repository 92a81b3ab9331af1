/** Parts and states of a VM that libvirt does not report directly. */
import { afterEach, expect, it } from "vitest";
import {
  connect,
  domByUuid,
  domainState,
  encodeAnswer,
  parseDomain,
  parseSnapshot,
  parseXml,
  readReferences,
  remoteErrorCode,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection, EndpointAnswers } from "@trunkline/libvirt";
import { holdsMemory, vmId } from "@trunkline/model";
import { withoutTargetChoices } from "./target-choices.ts";
import { diskOf } from "./storage/describe-disks.ts";
import { powerOf, reasonOf } from "./domain-state.ts";
import { resumeVm } from "./resume-vm.ts";
import { SmallLibvirt, uuidOf } from "./small-libvirt.fixture.ts";
import { storedDefinitionOf } from "./stored-definition.ts";

const never = new AbortController().signal;
const vm = vmId(uuidOf(1));
const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

async function connected(changes: EndpointAnswers): Promise<{ host: SmallLibvirt; connection: Connection }> {
  const host = new SmallLibvirt("h1", []);
  host.changes = changes;
  await host.start();
  const connection = await connect(host.host.uri);
  undo.push(
    async () => await host.remove(),
    async () => await connection.close(),
  );
  return { host, connection };
}

const domain = (content: string): string =>
  `<domain type='kvm'><name>web</name><uuid>${vm}</uuid><memory>1024</memory>${content}</domain>`;

const defined = (stored: string, running: string): EndpointAnswers => ({
  domainGetXmlDesc: ({ flags }) =>
    encodeAnswer("domainGetXmlDesc", { xml: domain((flags & xmlFlags.inactive) === 0 ? running : stored) }),
  domainGetAutostart: () => encodeAnswer("domainGetAutostart", { autostart: 0 }),
  domainHasManagedSaveImage: () => encodeAnswer("domainHasManagedSaveImage", { result: 0 }),
  domainListAllSnapshots: () => encodeAnswer("domainListAllSnapshots", { snapshots: [], ret: 0 }),
});

const efi = "<os firmware='efi'/>";
const stateless = "<os firmware='efi'><loader stateless='yes'/></os>";
it.each([
  ["a stopped VM", efi, efi, "/var/lib/libvirt/qemu/nvram/web_VARS.fd"],
  ["a running VM", efi, "<os><nvram>/srv/nvram/web.fd</nvram></os>", "/srv/nvram/web.fd"],
  ["firmware without variables", stateless, stateless, undefined],
  ["a BIOS", "<os/>", "<os/>", undefined],
])("finds the UEFI variables that the stored definition does not name: %s", async (_, stored, running, path) => {
  const { connection } = await connected(defined(stored, running));
  expect((await storedDefinitionOf(connection, vm, never)).uefiVariables).toBe(path);
});

it.each([
  ["-1", []],
  ["5700", ["5700"]],
])("a websocket with the stored port %s needs the ports %j", async (port, needed) => {
  const screen = (websocket: string) => `<devices><graphics type='vnc' websocket='${websocket}'/></devices>`;
  const { connection } = await connected(defined(screen(port), screen("5700")));
  const references = readReferences(parseXml(domain(screen("5700"))));
  const found = await withoutTargetChoices(connection, domByUuid(vm), references, never);
  expect(found.map(({ value }) => value)).toEqual(needed);
});

it("a VM holds memory in every state in which it has a QEMU process", () => {
  const without = Object.entries(domainState).filter(([, state]) => !holdsMemory({ power: powerOf(state) }));
  expect(without.map(([name]) => name)).toEqual(["noState", "shutoff"]);
  expect(reasonOf(domainState.pmsuspended, 0)).toBe("sleeping");
});

it("resuming a sleeping guest wakes it", async () => {
  const { host, connection } = await connected({
    domainResume: () => ({ refuse: remoteErrorCode.operationInvalid }),
    domainGetState: () => encodeAnswer("domainGetState", { state: domainState.pmsuspended, reason: 0 }),
    domainPmWakeup: () => encodeAnswer("domainPmWakeup", undefined),
  });
  await resumeVm(connection, vm, never);
  expect(host.calls).toContain("domainPmWakeup");
});

const disk = (target: string, more = ""): string =>
  `<disk type='file'><source file='/vms/${target}'/><target dev='${target}'/>${more}</disk>`;

it("only the disk with an encrypted image counts as encrypted", () => {
  const { disks } = parseDomain(
    domain(`<devices>${disk("vda")}${disk("vdb", "<encryption format='luks'/>")}</devices>`),
  );
  expect(disks.map((one) => diskOf(one).isEncrypted)).toEqual([undefined, true]);
});

it("a snapshot knows the writable disks that it leaves out", () => {
  const covered = "<disks><disk name='vda' snapshot='internal'/><disk name='vdb' snapshot='no'/></disks>";
  const devices = `<devices>${disk("vda")}${disk("vdb")}${disk("sda", "<readonly/>")}</devices>`;
  const xml = `<domainsnapshot><name>s</name>${covered}${domain(devices)}</domainsnapshot>`;
  expect(parseSnapshot(xml)).toMatchObject({ disks: ["vda"], otherDisks: ["vdb"] });
});
