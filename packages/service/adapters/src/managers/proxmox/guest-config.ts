/** Reads the NICs, disks and processor from the configuration of a VM or container. Pure. */
import { macText, parseVlan } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { ManagedDisk, ManagedNic, ManagedVm } from "@trunkline/model";
import { propertiesOf } from "./answers.ts";
import { vlanList } from "./node-network.ts";

export type GuestDevices = Pick<ManagedVm, "nics" | "nicsUnknown" | "disks" | "cpu" | "hasSnapshots">;

export const addsNics = /(?:^|\s)--?(?:netdev|nic|net)\b/;

export function devicesIn(config: Readonly<Record<string, unknown>>, isContainer: boolean): GuestDevices {
  if (isContainer) return nicsIn(config);
  const disks = Object.keys(config)
    .toSorted()
    .flatMap((name) =>
      /^(?:ide|sata|scsi|virtio|efidisk|tpmstate)\d+$/.test(name) ? (diskOf(name, String(config[name])) ?? []) : [],
    );
  const cpu = propertiesOf(typeof config["cpu"] === "string" ? config["cpu"] : "");
  const model = mainValue(cpu, "cputype") || "kvm64";
  return {
    ...nicsIn(config),
    disks,
    ...(Number(config["kvm"] ?? 1) !== 0 && {
      cpu: { model, hasAddedFlags: cpu.get("flags")?.includes("+") === true },
    }),
    ...("parent" in config && { hasSnapshots: true }),
  };
}

/** The main field of a line may be written without its key. */
const mainValue = (fields: ReadonlyMap<string, string>, key: string): string =>
  fields.get(key) ?? [...fields].find(([, value]) => value === "")?.[0] ?? "";

/** @returns undefined for CD-ROMs and devices of the node, which Proxmox's own check covers. */
function diskOf(name: string, line: string): ManagedDisk | undefined {
  const fields = propertiesOf(line);
  const [, storage, volume = ""] = /^([a-z][\w.-]*):(.+)$/i.exec(mainValue(fields, "file")) ?? [];
  if (storage === undefined || fields.get("media") === "cdrom") return undefined;
  const [, size, unit = "B"] = /^([\d.]+)([KMGT])?$/.exec(fields.get("size") ?? "") ?? [];
  return defined({
    name,
    storage,
    bytes: size === undefined ? undefined : Math.round(Number(size) * 1024 ** "BKMGT".indexOf(unit)),
    isReplicable: !/^(?:0|off|no|false)$/.test(fields.get("replicate") ?? ""),
    isLinkedClone: /(?:^|\/)base-\d+-[^/]+\//.test(volume),
  });
}

function nicsIn(config: Readonly<Record<string, unknown>>): GuestDevices {
  const nics = Object.entries(config)
    .flatMap(([name, line]) => (/^net\d+$/.test(name) ? [nicOf(name, String(line))] : []))
    .sort((left, right) => Number(left.name.slice(3)) - Number(right.name.slice(3)));
  const { args } = config;
  return typeof args === "string" && addsNics.test(args)
    ? { nics, nicsUnknown: "its option args adds NICs" }
    : { nics };
}

function nicOf(name: string, line: string): ManagedNic {
  const fields = propertiesOf(line);
  const [network = "", tagText, trunksText] = ["bridge", "tag", "trunks"].map((key) => fields.get(key));
  const [tag, trunks] = [parseVlan(tagText), trunksText === undefined ? undefined : vlanList(trunksText)];
  const isUnread = (tagText !== undefined && tag === undefined) || (trunksText !== undefined && trunks === undefined);
  return defined({
    name,
    mac: macText(/(?:[\da-f]{2}:){5}[\da-f]{2}/i.exec(line)?.[0] ?? ""),
    network,
    tag,
    trunks,
    isConnected: !/^(?:1|on|yes|true)$/.test(fields.get("link_down") ?? ""),
    addresses: [],
    unknown: network === "" ? `${name} has no bridge` : isUnread ? `the VLANs of ${name} cannot be read` : undefined,
  });
}
