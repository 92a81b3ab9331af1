import type { HostObservation } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { Facts } from "../../controls/facts.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { memoryOf, threadsOf } from "../../show/cluster-memory.ts";
import { gibibytes, percent, unknown } from "../../show/units.ts";

export function SizePanel({ hosts }: { readonly hosts: readonly HostObservation[] }) {
  const running = useAnswer("vms.list", { query: { power: "running", limit: 1 } }, { everyMs: limits.slowRefreshMs });
  const { available, allMiB, usedMiB, assignedMiB, freeMiB } = memoryOf(hosts);
  const threads = threadsOf(hosts);
  return (
    <Panel title="Available capacity">
      <Facts
        rows={[
          [
            "Hosts",
            <ScreenLink key="hosts" to="/hosts">
              {available === hosts.length ? hosts.length : `${available} of ${hosts.length}`}
            </ScreenLink>,
          ],
          [
            "Running VMs",
            <ScreenLink key="vms" to="/vms">
              {running.data?.total ?? unknown}
            </ScreenLink>,
          ],
          [
            "CPU used",
            threads.used === null
              ? unknown
              : `${threads.used.toFixed(1)} of ${threads.all} threads (${percent(threads.all === 0 ? null : threads.used / threads.all)})`,
          ],
          [
            "Memory used",
            `${gibibytes(usedMiB)} of ${gibibytes(allMiB)} (${percent(allMiB === 0 ? null : usedMiB / allMiB)})`,
          ],
          [
            "Memory assigned",
            `${gibibytes(assignedMiB)} of ${gibibytes(allMiB)} (${percent(allMiB === 0 ? null : assignedMiB / allMiB)})`,
          ],
          ["Free for VMs", gibibytes(freeMiB)],
        ]}
      />
    </Panel>
  );
}
