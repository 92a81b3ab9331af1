import { isOlder, versionText } from "@trunkline/model";
import type { CheckResult, Version, VmSharedFolder } from "@trunkline/model";
import { howToCompare } from "./disk-copy.ts";
import type { MoveFacts } from "../facts.ts";

export function sharedFoldersOnTarget(facts: MoveFacts): readonly CheckResult[] {
  const folders = facts.vm.needs?.sharedFolders ?? [];
  if (folders.length === 0) return [];
  return [...folders.flatMap((folder) => folderOnTarget(facts, folder)), versionsMigrate(facts, folders)];
}

/** virtiofsd copies no files, so both hosts must use the same folder (virtiofsd, doc/migration.md). */
function folderOnTarget(facts: MoveFacts, { tag, path }: VmSharedFolder): readonly CheckResult[] {
  const { vm, source, target, sharedFolders = [] } = facts;
  if (path === undefined) return [];
  const about = { rule: "shared-folder", subject: `${vm.name}/${tag}` } as const;
  const fix = `mount the storage that ${source} has at ${path} on ${target} too, under the same path`;
  const found = sharedFolders.find((one) => one.path === path)?.found ?? { kind: "unknown", why: "it was not read" };
  switch (found.kind) {
    case "same":
    case "copy":
      return [
        { ...about, severity: "pass", message: `${path} on ${target} is the same folder as on ${source}: ${found.by}` },
      ];
    case "absent":
      return [
        {
          ...about,
          severity: "block",
          message: `${target} does not have ${path}, which the guest mounts as ${tag}`,
          fix,
        },
      ];
    case "different":
      return [
        {
          ...about,
          severity: "block",
          message: `${path}, which the guest mounts as ${tag}, is another folder on ${target} than on ${source}: ${found.by}`,
          fix,
        },
      ];
    case "unknown":
      return [
        {
          ...about,
          severity: "unknown",
          message: `the guest mounts ${path} as ${tag}, but it is unknown whether ${target} has the same folder: ${found.why}`,
          fix: howToCompare(`${path}/`),
        },
      ];
  }
}

/** Only libvirt on the source checks this: qemuMigrationSrcIsAllowed, since 10.5.0. */
const oldestLibvirt: Version = { major: 10, minor: 5, patch: 0 };
/** vhost-user-fs can migrate since QEMU 8.2 ("vhost-user-fs: Implement internal migration"). */
const oldestQemu: Version = { major: 8, minor: 2, patch: 0 };

function versionsMigrate(facts: MoveFacts, folders: readonly VmSharedFolder[]): CheckResult {
  const { vm, source, target, sourceHost, targetHost, virtiofsd } = facts;
  const about = { rule: "virtiofs", subject: vm.name } as const;
  const needed = "a virtiofs folder needs libvirt 10.5, QEMU 8.2 and virtiofsd 1.11 or later to migrate";
  const hosts = [
    { name: source, host: sourceHost, daemon: virtiofsd?.source },
    { name: target, host: targetHost, daemon: virtiofsd?.target },
  ];
  const isOurs = folders.some(({ path }) => path !== undefined);
  const old = hosts.flatMap(({ name, host, daemon }) => [
    ...(host.known && name === source && isOlder(host.value.libvirtVersion, oldestLibvirt)
      ? [`${name} has libvirt ${versionText(host.value.libvirtVersion)}`]
      : []),
    ...(host.known && isOlder(host.value.hypervisorVersion, oldestQemu)
      ? [`${name} has QEMU ${versionText(host.value.hypervisorVersion)}`]
      : []),
    ...(isOurs && daemon?.known === true && !daemon.value.canMigrate ? [`${name} has ${daemon.value.name}`] : []),
  ]);
  if (old.length > 0)
    return {
      ...about,
      severity: "block",
      message: `${needed}; ${old.join(", ")}`,
      fix: "upgrade them and restart the VM, or migrate the VM while it is off",
    };
  const gaps = hosts.flatMap(({ name, host, daemon }) => [
    ...(host.known ? [] : [`${name}: ${host.why}`]),
    ...(isOurs && daemon?.known !== true ? [`virtiofsd of ${name}: ${daemon?.why ?? "it was not read"}`] : []),
  ]);
  if (!isOurs) gaps.push("libvirt does not start virtiofsd for this VM, so its version is unknown");
  if (gaps.length > 0)
    return {
      ...about,
      severity: "unknown",
      message: `${needed}; some versions are unknown: ${gaps.join("; ")}`,
      fix: "on both hosts: /usr/libexec/virtiofsd --version",
    };
  return {
    ...about,
    severity: "pass",
    message: "libvirt, QEMU and virtiofsd of both hosts can migrate its virtiofs folders",
  };
}
