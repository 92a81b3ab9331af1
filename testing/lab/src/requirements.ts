/** Checks privileges and installed programs before a lab is built. Reports everything missing at once. */
import { existsSync } from "node:fs";
import { findKernel, unpackerOf } from "./guest-image/kernel-modules.ts";
import { LabError } from "./lab-error.ts";
import { toolEnvironment } from "./process/run.ts";
import type { LabPlan } from "./topology/lab-plan.ts";
import { layersOf } from "./world/releases.ts";
import { systemsOf } from "./world/system.ts";

const TOOLS: Readonly<Record<string, string>> = {
  "qemu-system-x86_64": "qemu-system-x86",
  libvirtd: "libvirt-daemon-system",
  virsh: "libvirt-clients",
  ip: "iproute2",
  ethtool: "ethtool",
  busybox: "busybox-static",
  gcc: "gcc libc6-dev",
  openssl: "openssl",
  sysctl: "procps",
  unshare: "util-linux",
  nsenter: "util-linux",
};

const OPEN_VSWITCH_TOOLS = {
  "ovs-vsctl": "openvswitch-switch",
  "ovs-vswitchd": "openvswitch-switch",
  "ovs-appctl": "openvswitch-common",
  "ovs-ofctl": "openvswitch-common",
  "ovsdb-tool": "openvswitch-switch",
  "ovsdb-server": "openvswitch-switch",
};

const SAN_TOOLS = { tgtd: "tgt", tgtadm: "tgt" };

const UNPACKERS = { xz: "xz-utils", zstd: "zstd" };

const SSH_TOOLS = { sshd: "openssh-server", ssh: "openssh-client", "ssh-keygen": "openssh-client" };

const COMPLETE_TOOLS = {
  "qemu-system-x86_64": "qemu-system-x86",
  "qemu-img": "qemu-utils",
  debootstrap: "debootstrap",
  busybox: "busybox-static",
  cpio: "cpio",
  xz: "xz-utils",
  mke2fs: "e2fsprogs",
  ip: "iproute2",
  ssh: "openssh-client",
};

const ROUTING_TOOLS = { vtysh: "frr", iptables: "iptables" };

const LISP_TOOLS = { arping: "iputils-arping" };

const AGENTS = { snmpd: "snmpd", lldpd: "lldpd", lldpcli: "lldpd" };

/** On Debian, QEMU's iSCSI initiator is in a separate package. On Ubuntu it is part of the base package. */
const ISCSI_MODULES = ["/usr/lib/x86_64-linux-gnu/qemu/block-iscsi.so"];

function toolsOf(plan: LabPlan, hasAgents: boolean): Readonly<Record<string, string>> {
  return {
    ...TOOLS,
    ...unpackers(),
    ...(plan.bridges.length > 0 ? OPEN_VSWITCH_TOOLS : {}),
    ...(plan.san === undefined ? {} : SAN_TOOLS),
    ...(systemsOf(plan).some(({ release, like }) => !layersOf(release, like).every(existsSync))
      ? { debootstrap: "debootstrap" }
      : {}),
    ...(systemsOf(plan).some(({ ssh }) => ssh !== "none") ? SSH_TOOLS : {}),
    ...(hasAgents ? AGENTS : {}),
    ...(plan.speakers.length > 0 ? ROUTING_TOOLS : {}),
    ...(plan.lisp.length > 0 ? LISP_TOOLS : {}),
    ...(plan.gateways.some(({ kind }) => kind === "vrrp") ? { keepalived: "keepalived" } : {}),
    ...(plan.gateways.some(({ kind, address }) => kind === "vrrp" && address.includes(":")) ? { radvd: "radvd" } : {}),
    ...(plan.hosts.some(({ controller }) => controller !== undefined)
      ? { ipmi_sim: "openipmi", ipmitool: "ipmitool" }
      : {}),
  };
}

function unpackers(): Readonly<Record<string, string>> {
  try {
    const names = findKernel().modules.flatMap((module) => unpackerOf(module) ?? []);
    return Object.fromEntries(names.map((name) => [name, UNPACKERS[name]]));
  } catch {
    return {};
  }
}

export function checkRequirements(plan: LabPlan, hasAgents: boolean): void {
  checkTools(toolsOf(plan, hasAgents), plan.san !== undefined);
}

export function checkCompleteRequirements(): void {
  checkTools(COMPLETE_TOOLS, false);
}

function checkTools(needed: Readonly<Record<string, string>>, needsIscsi: boolean): void {
  if (process.getuid?.() !== 0) {
    throw new LabError("lab.not-root", "A lab needs root privileges to create network namespaces", {
      hint: "Run the same command with sudo.",
    });
  }
  const folders = (toolEnvironment()["PATH"] ?? "").split(":");
  const tools = Object.entries(needed);
  const missing = tools.filter(([tool]) => !folders.some((folder) => existsSync(`${folder}/${tool}`)));
  const packages = new Set(missing.flatMap(([, names]) => names.split(" ")));
  const names = missing.map(([tool]) => tool);
  if (needsIscsi && !ISCSI_MODULES.some((module) => existsSync(module))) {
    packages.add("qemu-block-extra");
    names.push("QEMU's iSCSI driver");
  }
  if (names.length === 0) return;
  throw new LabError("lab.tool-missing", `The lab needs ${names.join(", ")}, which this machine does not have`, {
    hint: `Run: apt-get install --no-install-recommends ${[...packages].join(" ")}`,
    details: { missing: names, packages: [...packages] },
  });
}
