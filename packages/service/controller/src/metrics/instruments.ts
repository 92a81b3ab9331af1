import { Counter, Gauge, Histogram } from "prom-client";
import type { Registry } from "prom-client";
import type { HostReach, Maintenance, Outcome, PowerState, StandbyPhase } from "@trunkline/model";

export type Instruments = ReturnType<typeof defineInstruments>;

const outcomes = keysOf<Outcome>({
  completed: true,
  failed: true,
  cancelled: true,
  refused: true,
  unsettled: true,
});
export const reaches = keysOf<HostReach["kind"]>({ up: true, unreachable: true, "not-asked-yet": true });
export const standbyPhases = keysOf<StandbyPhase>({
  awake: true,
  emptying: true,
  "turning-off": true,
  asleep: true,
  waking: true,
  checking: true,
  lost: true,
});
export const maintenances = keysOf<Maintenance>({ no: true, entering: true, in: true });
export const powers = keysOf<PowerState>({
  running: true,
  paused: true,
  shutoff: true,
  crashed: true,
  other: true,
});
export const httpMethods: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]);

/** Migrations take seconds to hours. Pauses and client outages take milliseconds to half a minute. */
const moveSeconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200];
const pauseSeconds = [0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 2, 5, 10, 30];
/** Histogram buckets for the size of migrations: 16 MiB to 4 TiB, each four times the previous one. */
const moveBytes = Array.from({ length: 10 }, (_, power) => 16 * 1024 ** 2 * 4 ** power);
/** Histogram buckets for predicted values divided by measured values. */
const ratios = [0.25, 0.5, 0.67, 0.8, 0.9, 1.1, 1.25, 1.5, 2, 4];
const callSeconds = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 15];
const writeSeconds = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1, 5];

export function defineInstruments(registry: Registry) {
  const registers = [registry];
  const gauge = <L extends string = never>(name: string, help: string, labelNames: readonly L[] = []) =>
    new Gauge<L>({ name, help, labelNames, registers });
  const counter = <L extends string = never>(name: string, help: string, labelNames: readonly L[] = []) =>
    new Counter<L>({ name, help, labelNames, registers });
  const histogram = <L extends string = never>(
    name: string,
    help: string,
    buckets: readonly number[],
    labelNames: readonly L[] = [],
  ) => new Histogram<L>({ name, help, labelNames, buckets: [...buckets], registers });

  const instruments = {
    buildInfo: gauge("trunkline_build_info", "Version of the service and of Node. The value is always 1.", [
      "version",
      "node",
    ]),

    moves: counter("trunkline_moves_total", "Finished migrations by outcome.", ["outcome"]),
    moveDuration: histogram(
      "trunkline_move_duration_seconds",
      "Duration of a migration without its checks.",
      moveSeconds,
      ["outcome"],
    ),
    moveDowntime: histogram(
      "trunkline_move_downtime_seconds",
      "Time for which the guest was paused, measured by QEMU.",
      pauseSeconds,
    ),
    clientSilence: histogram(
      "trunkline_move_client_silence_seconds",
      "Outage for clients during a migration, measured by a probe.",
      pauseSeconds,
    ),
    switchLearned: histogram(
      "trunkline_move_switch_learned_seconds",
      "From the guest's resume until all readable switches forward to its new port.",
      pauseSeconds,
    ),
    moveBytes: histogram("trunkline_move_transferred_bytes", "Bytes sent by a migration.", moveBytes),
    prediction: histogram(
      "trunkline_move_prediction_ratio",
      "Predicted value divided by measured value, for completed migrations.",
      ratios,
      ["figure"],
    ),
    movesWaiting: gauge("trunkline_moves_waiting", "Migrations in the queue."),
    movesUnderWay: gauge("trunkline_moves_under_way", "Running migrations."),

    hosts: gauge("trunkline_hosts", "Hosts by reachability. Hosts in standby are not counted.", ["reach"]),
    hostsByMaintenance: gauge("trunkline_hosts_by_maintenance", "Hosts by maintenance state.", ["state"]),
    hostsByStandby: gauge("trunkline_hosts_by_standby", "Hosts by standby state.", ["phase"]),
    hostUpdates: histogram(
      "trunkline_host_update_seconds",
      "Time that updated hosts spent in each phase.",
      moveSeconds,
      ["phase"],
    ),
    energy: counter("trunkline_energy_joules_total", "Energy used by the hosts, and energy saved by standby.", [
      "kind",
    ]),
    vms: gauge("trunkline_vms", "VMs by last known power state.", ["power"]),
    vmsLastSeen: gauge("trunkline_vms_last_seen", "VMs on hosts that do not answer."),
    leads: gauge("trunkline_controller_leads", "1 while this controller is the leader."),
    automationPaused: gauge("trunkline_automation_paused", "1 while automation is paused."),
    snapshotTime: gauge("trunkline_snapshot_timestamp_seconds", "Time of the newest snapshot."),
    collectorCycle: gauge("trunkline_collector_cycle_seconds", "Duration of the last reading of all hosts."),
    collectorLag: gauge("trunkline_collector_lag_seconds", "Age of the oldest data of a reachable host."),
    collectorReadings: counter("trunkline_collector_readings_total", "Readings of hosts, including failed readings."),
    collectorFailures: counter("trunkline_collector_failures_total", "Failed readings of hosts."),

    journalAppend: histogram("trunkline_journal_append_seconds", "Duration of writes to the journal.", writeSeconds),
    journalFailures: counter("trunkline_journal_failures_total", "Failed writes to the journal."),
    rpc: histogram("trunkline_rpc_seconds", "Response time of libvirt by procedure.", callSeconds, ["procedure"]),
    rpcFailures: counter("trunkline_rpc_failures_total", "Failed libvirt calls by procedure.", ["procedure"]),

    httpRequests: counter("trunkline_http_requests_total", "HTTP requests by method, route and status.", [
      "method",
      "route",
      "status",
    ]),
    httpDuration: histogram("trunkline_http_request_seconds", "Response time by method and route.", callSeconds, [
      "method",
      "route",
    ]),
    eventClients: gauge("trunkline_event_clients", "Clients of the event stream."),
  };
  for (const outcome of outcomes) instruments.moves.inc({ outcome }, 0);
  // Prometheus finds no increase in a series that begins with its first event.
  instruments.moveDuration.zero({ outcome: "completed" });
  for (const phase of ["preparing", "emptying", "installing", "rebooting", "checking", "returning"])
    instruments.hostUpdates.zero({ phase });
  return instruments;
}

function keysOf<T extends string>(members: Readonly<Record<T, true>>): readonly T[] {
  return Object.keys(members) as T[];
}
