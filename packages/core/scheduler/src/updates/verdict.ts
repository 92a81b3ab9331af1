/** Decides whether hosts are up to date. Pure. */
import { badVerdict, countText, goodVerdict, listText, notChecked } from "@trunkline/model";
import type { CheckedHostUpdates, HostUpdates, StatusVerdict } from "@trunkline/model";

export function hostUpdatesVerdict({
  manager,
  updates,
  reboot,
  onOldQemu,
  keptBack = [],
  problems,
}: HostUpdates): StatusVerdict {
  if (manager === "command") return notChecked("the update command of the inventory does not list its updates");
  const due = [
    ...(updates.length === 0 ? [] : [`${countText(updates.length, "update")} pending`]),
    ...(keptBack.length === 0 ? [] : [`${countText(keptBack.length, "update")} kept back`]),
    ...(reboot.length === 0 ? [] : ["reboot needed"]),
    ...(onOldQemu.length === 0 ? [] : [`${countText(onOldQemu.length, "VM")} on an old QEMU`]),
  ];
  if (due.length > 0) return badVerdict(due.join(", "));
  return problems.length > 0 ? notChecked(problems.join("; ")) : goodVerdict("up to date");
}

export function updatesVerdict(hosts: readonly CheckedHostUpdates[]): StatusVerdict {
  const inState = (state: StatusVerdict["state"]) => hosts.filter(({ verdict }) => verdict.state === state);
  const [due, unchecked] = [inState("bad"), inState("not-checked")];
  const gap = `the updates of ${listText(unchecked.map(({ host }) => host))} are unknown`;
  if (hosts.length === 0) return notChecked("there is no host that Trunkline updates");
  if (due.length === 0) return unchecked.length === 0 ? goodVerdict("all hosts are up to date") : notChecked(gap);
  const count = due.reduce((sum, { updates }) => sum + (updates?.updates.length ?? 0), 0);
  const where = `${due.length} of ${countText(hosts.length, "host")}`;
  const summary = count === 0 ? `${where} not up to date` : `${countText(count, "update")} pending on ${where}`;
  return badVerdict(unchecked.length === 0 ? summary : `${summary}; ${gap}`);
}
