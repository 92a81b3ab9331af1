import type { Evacuation } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { StayReason } from "./stay-reason.tsx";

export function StayingGuests({ stays = [], managerStep }: Pick<Evacuation, "stays" | "managerStep">) {
  if (stays.length === 0 && managerStep === undefined) return null;
  return (
    <Panel title={stays.length === 0 ? "In Proxmox VE" : "Stays on this host"}>
      <ul>
        {stays.map(({ vm, name, why, options }) => (
          <li key={vm}>
            {name}: <StayReason why={why} options={options} />
          </li>
        ))}
        {managerStep !== undefined && <li>Next: {managerStep}</li>}
      </ul>
    </Panel>
  );
}
