import { constants } from "node:fs";
import { access, open } from "node:fs/promises";
import { findKernel } from "@trunkline/lab";
import { messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { Finding, Question } from "./finding.ts";
import { findTool, isStatic, runTool } from "./tool.ts";

export interface Machine {
  readonly nodeVersion: string;
  readonly toolFolders: readonly string[];
  readonly isRoot: boolean;
  readonly kvmDevice: string;
}

/** First 20.x release in which require() of an ES module needs no flag. Same as "engines" in package.json. */
const nodeNeeded = 26;

interface Tool {
  readonly name: string;
  readonly package: string;
  readonly asks: readonly string[];
  readonly consequence: string;
}

const version = ["--version"];
const noLab = "the lab cannot be built";

/** Tools of the lab. A production machine needs only ssh, and only if hosts are reached by ssh. */
const tools: readonly Tool[] = [
  { name: "qemu-system-x86_64", package: "qemu-system-x86", asks: version, consequence: noLab },
  { name: "qemu-img", package: "qemu-utils", asks: version, consequence: noLab },
  { name: "libvirtd", package: "libvirt-daemon-system", asks: version, consequence: noLab },
  { name: "ovs-vswitchd", package: "openvswitch-switch", asks: version, consequence: noLab },
  { name: "ovsdb-server", package: "openvswitch-switch", asks: version, consequence: noLab },
  { name: "ovs-vsctl", package: "openvswitch-switch", asks: version, consequence: noLab },
  { name: "tgtd", package: "tgt", asks: version, consequence: `${noLab}, because its SAN needs this program` },
  {
    name: "tcpdump",
    package: "tcpdump",
    asks: version,
    consequence: "announcements of migrated guests cannot be captured",
  },
  {
    name: "ssh",
    package: "openssh-client",
    asks: ["-V"],
    consequence: "hosts with qemu+ssh:// URIs cannot be reached",
  },
];

export function machineQuestions(machine: Machine): readonly Question[] {
  return [
    { area: "machine", name: "node", ask: async () => [nodeFinding(machine.nodeVersion)] },
    ...tools.map((tool) => toolQuestion(tool, machine)),
    { area: "lab", name: "busybox", ask: async () => [await busyboxFinding(machine)] },
    { area: "lab", name: "guest kernel", ask: async () => [kernelFinding()] },
    { area: "lab", name: "rights", ask: async (signal) => [await rightsFinding(machine, signal)] },
    { area: "lab", name: "kvm", ask: async () => [await kvmFinding(machine)] },
  ];
}

function nodeFinding(running: string): Finding {
  const about = { area: "machine", name: "node", isNeeded: true } as const;
  if (Number.parseInt(running, 10) >= nodeNeeded) return { ...about, state: "ok", message: running };
  return {
    ...about,
    state: "missing",
    message: `${running} is older than ${nodeNeeded}`,
    consequence: "parts of Trunkline do not load",
    fix: `install Node ${nodeNeeded} or newer: https://nodejs.org`,
  };
}

function toolQuestion(tool: Tool, machine: Machine): Question {
  const { name, consequence } = tool;
  const about = { area: name === "ssh" ? "machine" : "lab", name, isNeeded: false } as const;
  const fix = `apt-get install --no-install-recommends ${tool.package}`;
  return {
    ...about,
    ask: async (signal) => {
      const path = await findTool(name, machine.toolFolders);
      if (path === undefined) return [{ ...about, state: "missing", message: "not installed", consequence, fix }];
      const { status, output } = await runTool(path, tool.asks, signal);
      const [number] = /\d+\.\d+(?:\.\d+)?\w*/.exec(output) ?? [];
      if (status === 0) return [{ ...about, state: "ok", message: `${number ?? "unknown version"} (${path})` }];
      const why = (output.split("\n")[0] ?? "").slice(0, limits.toolMessageLength);
      const message = `${path} cannot be started: ${why === "" ? `status ${status}` : why}`;
      return [{ ...about, state: "degraded", message, consequence, fix: `${fix} --reinstall` }];
    },
  };
}

async function busyboxFinding(machine: Machine): Promise<Finding> {
  const about = {
    area: "lab",
    name: "busybox",
    isNeeded: false,
    consequence: `${noLab}, because its guests need busybox`,
  } as const;
  const fix = "apt-get install --no-install-recommends busybox-static";
  const path = await findTool("busybox", machine.toolFolders);
  if (path === undefined) return { ...about, state: "missing", message: "not installed", fix };
  const { consequence: _, ...fine } = about;
  if ((await isStatic(path)) === true) return { ...fine, state: "ok", message: `static (${path})` };
  return { ...about, state: "missing", message: `${path} is not linked statically`, fix };
}

function kernelFinding(): Finding {
  const about = { area: "lab", name: "guest kernel", isNeeded: false } as const;
  try {
    const kernel = findKernel();
    return { ...about, state: "ok", message: `${kernel.version} (${kernel.image})` };
  } catch (error) {
    return {
      ...about,
      state: "missing",
      message: messageOf(error),
      consequence: noLab,
      fix: "apt-get install --no-install-recommends linux-image-cloud-amd64 (Ubuntu: linux-image-virtual)",
    };
  }
}

/** Tries to create a namespace, because root in a container may lack this permission. */
async function rightsFinding(machine: Machine, signal: AbortSignal): Promise<Finding> {
  const about = { area: "lab", name: "rights", isNeeded: false } as const;
  if (!machine.isRoot)
    return {
      ...about,
      state: "missing",
      message: "not root",
      consequence: `${noLab}; migrations between your own hosts do not need root on this machine`,
      fix: "run the lab's commands with sudo",
    };
  const path = await findTool("unshare", machine.toolFolders);
  if (path === undefined)
    return { ...about, state: "unknown", message: "not checked, because unshare is not installed" };
  const { status, output } = await runTool(path, ["--net", "--mount", "true"], signal);
  if (status === 0) return { ...about, state: "ok", message: "root, with permission to create namespaces" };
  return {
    ...about,
    state: "missing",
    message: `root, but without permission to create namespaces: ${output.split("\n")[0] ?? ""}`,
    consequence: noLab,
    fix: "if this is a container, start it with --privileged",
  };
}

async function kvmFinding({ kvmDevice }: Machine): Promise<Finding> {
  const about = { area: "lab", name: "kvm", isNeeded: false } as const;
  const consequence =
    "guests of the lab run about ten times slower, in software emulation (TCG); your own hosts are not affected";
  const isThere = await access(kvmDevice, constants.F_OK).then(
    () => true,
    () => false,
  );
  if (!isThere) {
    const fix =
      "load the kernel module kvm_intel or kvm_amd; if this machine is a VM, enable nested virtualisation on its host";
    return { ...about, state: "degraded", message: `${kvmDevice} does not exist`, consequence, fix };
  }
  try {
    await (await open(kvmDevice, "r+")).close();
  } catch (error) {
    return { ...about, state: "degraded", message: messageOf(error), consequence, fix: "usermod -aG kvm $USER" };
  }
  // In VMs without nested virtualisation, the device opens although no guest can boot.
  return {
    ...about,
    state: "ok",
    message: `${kvmDevice} can be opened; the lab tests it with a guest before use`,
  };
}
