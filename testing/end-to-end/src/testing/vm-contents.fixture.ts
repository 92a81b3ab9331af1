/** Reads everything that a VM consists of from libvirt and from its QEMU, which shows the disks as the guest sees them. */
import type { Lab } from "@trunkline/lab";
import { variableName } from "./create-vm.fixture.ts";
import { runOn } from "./machines.fixture.ts";

export interface VmContents {
  /** SHA-256 of each disk and medium, by its device. */
  readonly disks: Readonly<Record<string, string>>;
  readonly imageSnapshots: readonly string[];
  readonly snapshots: readonly string[];
  /** Files that a revert to a snapshot needs, and that the host lacks. */
  readonly missingFiles: readonly string[];
  readonly hasUefiVariable: boolean;
  /** The start of the TPM's endorsement certificate, which is new for each new state. */
  readonly tpm: string | undefined;
}

interface Image {
  readonly snapshots?: readonly { readonly name: string }[];
  readonly "backing-image"?: Image;
}

/** An entry of QMP's query-block. */
interface Drive {
  readonly qdev: string;
  readonly inserted?: { readonly "node-name": string; readonly image: Image };
}

const snapshotsIn = (image: Image | undefined): readonly string[] =>
  image === undefined
    ? []
    : [...(image.snapshots ?? []).map(({ name }) => name), ...snapshotsIn(image["backing-image"])];

/** A certificate begins with two nested DER sequences, each with a length of two bytes. */
const certificateIn = (state: Buffer): string | undefined =>
  /3082.{4}3082.{4}a003020102.{1200}/.exec(state.toString("hex"))?.[0] ?? "no certificate";

/** The VM must have a QEMU process. */
export async function contentsOf(lab: Lab, host: string, vm: string): Promise<VmContents> {
  const shell = async (script: string): Promise<string> => await runOn(lab, host, "sh", "-ec", script);
  const monitor = (execute: string, parameters: object = {}): string =>
    `virsh qemu-monitor-command ${vm} '${JSON.stringify({ execute, arguments: parameters })}'`;
  const drives = (JSON.parse(await shell(monitor("query-block"))) as { readonly return: readonly Drive[] }).return;
  const [socket, copy] = [`/tmp/${vm}-nbd`, `/tmp/${vm}-copy`];

  const read = async (node: string, filter: string): Promise<string> =>
    await shell(`${monitor("block-export-add", { type: "nbd", id: node, "node-name": node })} >&2
      qemu-img convert -f raw -O raw 'nbd+unix:///${node}?socket=${socket}' ${copy}
      ${filter} <${copy}`);

  await shell(monitor("nbd-server-start", { addr: { type: "unix", data: { path: socket } } }));
  const disks: Record<string, string> = {};
  let hasUefiVariable = false;
  for (const { qdev, inserted } of drives) {
    if (inserted === undefined || qdev.endsWith("flash0")) continue;
    if (qdev.endsWith("flash1")) {
      const variables = Buffer.from(await read(inserted["node-name"], "base64"), "base64");
      hasUefiVariable = variables.includes(Buffer.from(variableName, "utf16le"));
    } else disks[/virtio-disk\d/.exec(qdev)?.[0] ?? "medium"] = await read(inserted["node-name"], "sha256sum");
  }

  const [snapshots = "", missingFiles = "", tpm = ""] = (
    await shell(`${monitor("nbd-server-stop")} >&2; rm -f ${socket} ${copy}
      for snapshot in $(virsh snapshot-list ${vm} --name); do
        printf '%s ' $snapshot
        for file in $(virsh snapshot-dumpxml ${vm} $snapshot | sed -n "s/.*<source file='\\([^']*\\)'.*/\\1/p"); do
          [ -e $file ] || missing="$missing $file"
        done
      done
      printf '|%s|' "$missing"
      state=/var/lib/libvirt/swtpm/$(virsh domuuid ${vm})/tpm2/tpm2-00.permall
      [ ! -e $state ] || base64 $state`)
  ).split("|");
  const words = (text: string): readonly string[] => text.split(" ").filter((word) => word !== "");
  return {
    disks,
    imageSnapshots: drives.flatMap(({ inserted }) => snapshotsIn(inserted?.image)),
    snapshots: words(snapshots),
    missingFiles: words(missingFiles),
    hasUefiVariable,
    tpm: tpm === "" ? undefined : certificateIn(Buffer.from(tpm, "base64")),
  };
}
