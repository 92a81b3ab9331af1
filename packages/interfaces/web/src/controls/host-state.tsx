import type { HostObservation } from "@trunkline/model";
import { Age } from "../show/age.tsx";
import { StateLabel } from "./state-label.tsx";

export function HostState({ host }: { readonly host: HostObservation }) {
  const { reach, maintenance, quarantine, holds = [] } = host;
  const why = holds.map((hold) => `${hold.why} (${hold.fix})`).join("\n");
  if (host.manager?.silentSince !== undefined) {
    return (
      <span title={`The manager ${host.manager.name} cannot be read. The host may be working normally.`}>
        <StateLabel status="warning">Data is old</StateLabel> <Age at={host.observedAt} />
      </span>
    );
  }
  if (reach.kind === "unreachable" && holds.some(({ by }) => by === "power"))
    return <StateLabel title={why}>Standby</StateLabel>;
  if (reach.kind === "unreachable") {
    return (
      <span title={reach.why}>
        <StateLabel status="danger">Unreachable</StateLabel> <Age at={reach.since} />
      </span>
    );
  }
  if (reach.kind === "not-asked-yet") return <StateLabel>Connecting</StateLabel>;
  if (maintenance === "entering") {
    return (
      <span title={why}>
        <StateLabel status="info">Evacuating</StateLabel>
      </span>
    );
  }
  if (maintenance === "in") {
    return (
      <span title={why}>
        <StateLabel status="warning">Maintenance mode</StateLabel>
      </span>
    );
  }
  if (quarantine !== undefined) {
    return (
      <span title={why}>
        <StateLabel status="warning">Quarantined</StateLabel>
      </span>
    );
  }
  return <StateLabel status="success">Connected</StateLabel>;
}
