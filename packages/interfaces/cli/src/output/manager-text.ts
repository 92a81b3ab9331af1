import { commandLine, countText, managerProductNames, tableLines } from "@trunkline/model";
import type { ManagerStatus, ManagerTest } from "@trunkline/model";
import { ago } from "./units.ts";
import type { Lines } from "./lines.ts";

const accessText = ({ allows }: ManagerStatus): string => (allows.length === 0 ? "read only" : allows.join(", "));

const productText = ({ product, version }: ManagerStatus): string =>
  `${managerProductNames[product]}${version === null ? "" : ` ${version}`}`;

export const managerListText = (managers: readonly ManagerStatus[], now: string): Lines =>
  tableLines(managers, [
    { title: "MANAGER", value: ({ name }) => name },
    { title: "PRODUCT", value: productText },
    { title: "STATE", value: ({ state }) => state },
    { title: "ALLOWED", value: accessText },
    { title: "HOSTS", value: ({ hosts }) => String(hosts.length), isNumber: true },
    { title: "VMS", value: ({ vms }) => String(vms ?? "–"), isNumber: true },
    { title: "READ", value: ({ readAt }) => ago(readAt, now) },
    { title: "URL", value: ({ url }) => url },
  ]);

const withFix = (message: string, fix: string | null | undefined): readonly string[] =>
  typeof fix === "string" ? [message, `  ${fix}`] : [message];

export const managerNotes = ({ name, why, fix, remarks, ssh }: ManagerStatus): readonly string[] => [
  ...(why === null ? [] : withFix(`${name} cannot be read, so its data is old: ${why}`, fix)),
  ...remarks.flatMap((remark) => withFix(`${name}: ${remark.message}`, remark.fix)),
  ...(ssh?.nodes ?? []).flatMap((node) => (node.state === "failed" ? withFix(node.why ?? node.host, node.fix) : [])),
];

export function loginLines({ name, product, ssh }: ManagerStatus): readonly string[] {
  if (product !== "proxmox") return [];
  if (ssh === undefined)
    return withFix(
      "no ssh login, so no packets are sent and no traffic is measured",
      `add one with: ${commandLine`trunkline manager ssh ${name}`}`,
    );
  const working = ssh.nodes.filter(({ state }) => state === "works").length;
  const next = working > 1 ? "test the VLANs with: trunkline network check" : "a packet test needs two nodes";
  return [`ssh as ${ssh.user} works on ${working} of ${countText(ssh.nodes.length, "node")}; ${next}`];
}

export function managerTestText({ manager, cannotMigrate, openUplinks }: ManagerTest, result: string): Lines {
  const { name, cluster, hosts, vms, allows, isBalancing, fingerprint } = manager;
  const uplinks = openUplinks.map(({ device, port }) => `${device}/${port}`).join(", ");
  const mayMigrate =
    cannotMigrate === null ? "allow them with: trunkline manager add --allow migrate" : cannotMigrate.message;
  return [
    `manager ${name} ${result}: ${productText(manager)}, cluster ${cluster}, ${accessText(manager)}`,
    `${countText(hosts.length, "host")}${vms === null ? "" : ` with ${countText(vms, "VM")}`}: ${hosts.join(", ")}`,
    `certificate: ${fingerprint ?? "signed by a known authority"}`,
    ...(allows.length > 0 && cannotMigrate === null ? [] : withFix(`no migrations; ${mayMigrate}`, cannotMigrate?.fix)),
    ...(isBalancing === true ? ["the manager balances the cluster by itself"] : []),
    ...loginLines(manager),
    ...managerNotes(manager),
    ...(openUplinks.length === 0 || manager.ssh !== undefined
      ? []
      : withFix(
          `the switch ports of these uplinks are unknown, so their VLANs cannot be checked: ${uplinks}`,
          "add the switches with trunkline network switch add, or describe the cables (trunkline help managers)",
        )),
  ];
}
