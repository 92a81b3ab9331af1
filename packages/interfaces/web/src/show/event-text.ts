import { actionTitle } from "@trunkline/api";
import { changeText, severityOfEvent, unknownChecksText } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import { bulkActionTexts } from "./bulk-action-text.ts";
import { evacuated } from "./evacuated.ts";
import { failureTexts, restartTexts } from "./failover-text.ts";
import { standbyTexts } from "./host-power-text.ts";
import { powerTexts } from "./power-text.ts";
import { plural } from "./units.ts";

export interface EventText {
  readonly text: string;
  readonly tone: "plain" | "good" | "bad";
  readonly page?: string;
}

const vmPage = (id: string): string => `/vms/${encodeURIComponent(id)}`;
const hostPage = (name: string): string => `/hosts/${encodeURIComponent(name)}`;

export function eventText(event: ClusterEvent): EventText {
  switch (event.kind) {
    case "move": {
      const { vmName, source, target, phase, why } = event;
      const tone = phase === "failed" ? "bad" : phase === "completed" ? "good" : "plain";
      const reason = why === null ? "" : `: ${why}`;
      const text =
        phase === "completed"
          ? `${vmName} migrated from ${source} to ${target}`
          : `Migration of ${vmName} from ${source} to ${target}: ${phase}${reason}`;
      return { text, tone, page: `/moves/${event.move}` };
    }
    case "move-checked": {
      const blocks = event.checks.filter(({ severity }) => severity === "block").length;
      const unknowns = blocks > 0 ? "" : unknownChecksText(event.checks);
      const text = `${event.vmName} to ${event.target}: ${plural(event.checks.length, "check")}, ${blocks} failed${unknowns === "" ? "" : `; ${unknowns}`}`;
      return { text, tone: blocks > 0 ? "bad" : "plain", page: `/moves/${event.move}` };
    }
    case "move-remark":
      return { text: `${event.vmName}: ${event.text}`, tone: "plain", page: `/moves/${event.move}` };
    case "move-reported":
      return {
        text: `Migration of ${event.vmName} ${event.outcome}`,
        tone: event.outcome === "completed" ? "good" : "bad",
        page: `/moves/${event.move}`,
      };
    case "disk-move": {
      const { vmName, disk, to, phase, why } = event;
      const tone = severityOfEvent(event) === "problem" ? "bad" : phase === "completed" ? "good" : "plain";
      const reason = why === null ? "" : `: ${why}`;
      return { text: `Move of disk ${disk} of ${vmName} to ${to}: ${phase}${reason}`, tone, page: vmPage(event.vm) };
    }
    case "vm":
      return { text: vmChange(event), tone: event.power === "crashed" ? "bad" : "plain", page: vmPage(event.vm) };
    case "host":
      return {
        text: `Host ${event.host} was ${event.change}${byText(event)}`,
        tone: "plain",
        page: hostPage(event.host),
      };
    case "host-reach":
      if (event.isOrdered)
        return {
          text: `Host ${event.host} is ${event.isRebooting ? "rebooting" : "off"}`,
          tone: "plain",
          page: hostPage(event.host),
        };
      return event.reach.kind === "unreachable"
        ? { text: `Host ${event.host} unreachable: ${event.reach.why}`, tone: "bad", page: hostPage(event.host) }
        : { text: `Host ${event.host} connected`, tone: "good", page: hostPage(event.host) };
    case "maintenance":
      return {
        text: `Host ${event.host} ${maintenanceTexts[event.maintenance]}`,
        tone: "plain",
        page: hostPage(event.host),
      };
    case "evacuation": {
      const { host, state, vms } = event.evacuation;
      const { moved, all } = evacuated(vms);
      const progress = `${moved} of ${plural(all, "VM")} migrated`;
      const text = {
        running: `Evacuating ${host}: ${progress}`,
        done: `${host} evacuated (${plural(all, "VM")})`,
        stuck: `Evacuation of ${host} blocked: ${progress}`,
        cancelled: `Evacuation of ${host} cancelled: ${progress}`,
      }[state];
      return { text, tone: state === "stuck" ? "bad" : "plain", page: `${hostPage(host)}/maintenance` };
    }
    case "batch": {
      const { steps, state, requestedBy } = event.batch;
      const left = new Set(steps.flatMap((step) => (step.state === "moved" ? [] : [step.vm])));
      const all = new Set(steps.map(({ vm }) => vm)).size;
      const result = `${state === "running" ? "" : `${state}, `}${all - left.size} migrated`;
      const text = `Migrate ${plural(all, "VM")}: ${result} (${requestedBy})`;
      return { text, tone: state === "failed" ? "bad" : "plain", page: "/moves" };
    }
    case "bulk-task": {
      const { action, vms, done, failed, state, requestedBy } = event.task;
      const what = `${bulkActionTexts[action].title} ${plural(vms, "VM")}`;
      const result = state === "running" ? "started" : `${state}, ${done} done, ${failed} failed`;
      return { text: `${what}: ${result} (${requestedBy})`, tone: state === "failed" ? "bad" : "plain", page: "/vms" };
    }
    case "rule":
      return { text: `Rule ${event.rule} was ${event.change}${byText(event)}`, tone: "plain", page: "/rules" };
    case "quarantine": {
      const { host, quarantine } = event;
      if (quarantine === null) return { text: `Host ${host} left quarantine`, tone: "good", page: hostPage(host) };
      return { text: `Host ${host} quarantined: ${quarantine.reason}`, tone: "bad", page: hostPage(host) };
    }
    case "pool":
      return { text: `Pool ${event.pool} was ${event.change}${byText(event)}`, tone: "plain" };
    case "standby": {
      const why = event.why === null ? "" : `: ${event.why}`;
      const text = `Power state of ${event.host}: ${standbyTexts[event.phase]}${why}`;
      return { text, tone: "plain", page: hostPage(event.host) };
    }
    case "host-failure": {
      const why = event.why === null ? "" : `: ${event.why}`;
      const tone = event.phase === "up" ? "good" : "bad";
      return {
        text: `Failover of ${event.host}: ${failureTexts[event.phase]}${why}`,
        tone,
        page: hostPage(event.host),
      };
    }
    case "vm-restart": {
      const why = event.why === null ? "" : `: ${event.why}`;
      const where = event.target === null ? "" : ` on ${event.target}`;
      const tone = event.phase === "running" ? "good" : event.phase === "starting" ? "plain" : "bad";
      const cause = event.afterCrash === true ? `its crash on ${event.from}` : `the failure of ${event.from}`;
      const text = `Restart of ${event.vmName} after ${cause}: ${restartTexts[event.phase]}${where}${why}`;
      return { text, tone, page: vmPage(event.vm) };
    }
    case "alarm":
      return {
        text: `Alarm ${event.change}: ${event.alarm.title}`,
        tone: event.change === "raised" ? "bad" : "plain",
        page: "/",
      };
    case "gateway":
      return { text: `Gateway ${event.gateway}: ${event.change}`, tone: "plain" };
    case "guest-reset":
      return { text: `${event.vmName} on ${event.host} was reset: ${event.why}`, tone: "bad", page: vmPage(event.vm) };
    case "task": {
      const { title, object, state, isProblem } = event.task;
      const page = object?.kind === "host" ? hostPage(object.id) : undefined;
      return {
        text: `${title}${object === null ? "" : ` ${object.name}`}: ${state}`,
        tone: isProblem ? "bad" : "plain",
        page,
      };
    }
    case "host-update": {
      const { host, phase, state, why } = event;
      const what = host === null ? `Host updates: ${state}` : `Update of ${host}: ${phase ?? state}`;
      const tone = severityOfEvent(event) === "problem" ? "bad" : "plain";
      const page = host === null ? undefined : hostPage(host);
      return { text: `${what}${why === null ? "" : `: ${why}`}`, tone, page };
    }
    case "automation":
      return event.automation.paused
        ? { text: `${event.automation.by} paused automation (${event.automation.reason})`, tone: "plain" }
        : { text: "Automation resumed", tone: "good" };
    case "action": {
      const { action, verb, subject, vm, host, changes = [], why } = event;
      const what = `${actionTitle(action, verb)}${subject === "" ? "" : ` ${subject}`}${byText(event)}`;
      const details = why ?? changes.map(changeText).join("; ");
      const page = vm !== undefined ? vmPage(vm) : host !== undefined ? hostPage(host) : undefined;
      return { text: details === "" ? what : `${what}: ${details}`, tone: why === null ? "plain" : "bad", page };
    }
  }
}

const byText = ({ by }: ClusterEvent): string => (by === undefined ? "" : ` by ${by}`);

const maintenanceTexts = {
  no: "exited maintenance mode",
  entering: "is entering maintenance mode",
  in: "entered maintenance mode",
} as const;

function vmChange({ vmName, host, change, power }: Extract<ClusterEvent, { readonly kind: "vm" }>): string {
  switch (change) {
    case "appeared":
      return `${vmName} appeared on ${host} (${powerTexts[power]})`;
    case "gone":
      return `${vmName} disappeared from ${host}`;
    case "power":
      return `${vmName} on ${host}: ${powerTexts[power]}`;
  }
}
