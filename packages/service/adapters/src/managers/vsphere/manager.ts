/** Trunkline only reads vCenter. Its check of a migration changes nothing, and needs only the role Read-only. */
import { TrunklineError, hostName } from "@trunkline/model";
import type { CheckResult, ManagerAccess, ManagerLogin, ManagerReading, Severity, VmPlace } from "@trunkline/model";
import type { Clock, Manager } from "@trunkline/ports";
import { ReadQueue } from "../cycle.ts";
import type { Connect } from "../https.ts";
import { managerLimits } from "../limits.ts";
import { chooseCluster, requireRights } from "./cluster.ts";
import { itself, nameOf, retrieve } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import { VsphereReader, whySilent } from "./reader.ts";
import { Sessions, SoapFault } from "./session.ts";
import type { Session } from "./session.ts";
import { powerOf } from "./vms.ts";
import { find, findAll, referenceOf, textAt } from "./xml.ts";
import type { Element, Reference } from "./xml.ts";

export function vsphereManager(access: ManagerAccess, login: ManagerLogin, connect: Connect, clock: Clock): Manager {
  if (login.kind !== "password")
    throw new TrunklineError("usage.invalid", "vCenter has no API tokens", { hint: "Use --user and --password-file." });
  const transport = connect(access);
  const sessions = new Sessions(transport, login, clock);
  const reader = new VsphereReader(access.cluster, clock);
  const queue = new ReadQueue();
  const read = async (outer: AbortSignal): Promise<ManagerReading> =>
    await queue.run(outer, async (signal) => {
      try {
        return await sessions.use(signal, async (session) => await reader.read(session, signal));
      } catch (error) {
        await sessions.logOut();
        throw error;
      }
    });
  return {
    test: async (signal) =>
      await sessions.use(signal, async (session) => {
        const cluster = await chooseCluster(session, access.cluster, signal);
        await requireRights(session, cluster, signal);
        const cannotMigrate = { message: "Trunkline only reads vSphere", fix: "migrate with vCenter after a dry run" };
        return { version: session.version, cluster: cluster.name, cannotMigrate };
      }),
    read,
    locate: async (vm, signal) => {
      try {
        return await sessions.use(signal, async (session) => await locate(session, vm, signal));
      } catch (error) {
        if (!(error instanceof TrunklineError)) throw error;
        return { kind: "unknown", why: error.message };
      }
    },
    precheck: async ({ vm, target }, signal) => {
      const result = (severity: Severity, message: string): CheckResult => ({
        rule: "manager-check",
        severity,
        subject: target,
        message,
        ...(severity === "block" && { fix: "correct this in vCenter, or choose another host" }),
      });
      try {
        if (reader.keyOf(target) === undefined) await read(signal);
        const host = reader.keyOf(target);
        if (host === undefined) return [result("block", `${target} is not a host of the cluster`)];
        const answers = await sessions.use(
          signal,
          async (session) => await checkRelocation(session, { vm, host }, clock, signal),
        );
        const faults = (name: string, severity: Severity) =>
          answers
            .flatMap((answer) => findAll(answer, name))
            .map((fault) => result(severity, `vCenter reports: ${faultText(fault)}`));
        const results = [...faults("error", "block"), ...faults("warning", "warn")];
        return results.length > 0 ? results : [result("pass", `vCenter's own check finds no obstacle on ${target}`)];
      } catch (error) {
        if (!(error instanceof TrunklineError)) throw error;
        return [result("unknown", `vCenter has not checked CPU, storage and devices: ${error.message}`)];
      }
    },
    close: async () => {
      await sessions.logOut();
      transport.close();
    },
  };
}

async function propertiesOf(
  session: Session,
  object: Reference,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<VimObject> {
  const [found] = await retrieve(session, { paths: { [object.type]: paths }, objects: [itself(object)] }, signal);
  return found ?? { ...object, values: new Map() };
}

async function locate(session: Session, id: string, signal: AbortSignal): Promise<VmPlace> {
  const paths = ["runtime.host", "runtime.powerState", "runtime.connectionState"];
  const vm = await propertiesOf(session, { type: "VirtualMachine", id }, paths, signal).catch((error: unknown) => {
    if (error instanceof SoapFault && error.kind === "ManagedObjectNotFound") return undefined;
    throw error;
  });
  if (vm === undefined) return { kind: "absent" };
  const [reference, state] = [
    referenceOf(vm.values.get("runtime.host")),
    vm.values.get("runtime.connectionState")?.text,
  ];
  if (reference === undefined) return { kind: "unknown", why: "vCenter names no host of the VM" };
  const host = await propertiesOf(session, reference, ["name", "runtime.connectionState"], signal);
  const why = whySilent(host) ?? (state === "connected" ? undefined : `vCenter shows the VM as ${state}`);
  return why === undefined
    ? { kind: "present", host: hostName(nameOf(host)), power: powerOf(vm) }
    : { kind: "unknown", why };
}

async function checkRelocation(
  session: Session,
  keys: { vm: string; host: string },
  clock: Clock,
  signal: AbortSignal,
): Promise<readonly Element[]> {
  const fields = {
    vm: { reference: { type: "VirtualMachine", id: keys.vm } },
    spec: { host: { reference: { type: "HostSystem", id: keys.host } } },
  };
  const task = await session.create("CheckRelocate_Task", session.service("vmProvisioningChecker"), fields, signal);
  for (let waitedMs = 0; waitedMs < managerLimits.checkMs; waitedMs += managerLimits.checkPollMs) {
    const info = (await propertiesOf(session, task, ["info"], signal)).values.get("info");
    const state = textAt(info, "state");
    if (state === "success") return find(info, "result")?.children ?? [];
    if (state === "error")
      throw new TrunklineError("manager.failed", `the check failed: ${faultText(find(info, "error"))}`);
    await clock.sleep(managerLimits.checkPollMs, signal);
  }
  throw new TrunklineError("manager.failed", `the check did not end within ${managerLimits.checkMs / 1000} s`);
}

const faultText = (fault: Element | undefined): string =>
  textAt(fault, "localizedMessage")?.trim() || (find(fault, "fault")?.type ?? "a fault without a description");
