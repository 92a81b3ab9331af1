/** The links with their load and history, and the sites of devices. */
import { endName, linkId, linkLoads, trafficIndex } from "@trunkline/fabric";
import type { Link } from "@trunkline/fabric";
import { useMemo } from "react";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { limits } from "../../limits.ts";
import { linkNames } from "../../network/link-names.ts";
import { megabits, speed, unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import { EntryButton } from "./entry-button.tsx";
import { LinkHistoryPanel } from "./link-history.tsx";
import type { PartProps } from "./part.ts";

export function Links({ index }: PartProps) {
  const { links } = trafficIndex(index).fabric;
  const loads = useMemo(
    () =>
      new Map(
        linkLoads(index, {}).links.map((load) => [
          `${load.link} ${load.from}`,
          load.isBaseUnknown === true ? null : load.baseBps,
        ]),
      ),
    [index],
  );
  const loadOf = (link: Link, end: "a" | "b"): number | null =>
    loads.get(`${linkId(link)} ${link[end].device}`) ?? null;
  const totalOf = (link: Link): number => (loadOf(link, "a") ?? 0) + (loadOf(link, "b") ?? 0);
  const rows = links.toSorted((one, other) => totalOf(other) - totalOf(one)).slice(0, limits.linksPerTable);
  const names = linkNames(links);
  const first = links.find(({ measured, isUp }) => measured !== undefined && isUp !== false);
  const port = useAddress().get("port") ?? (first && endName(first.a));
  const devices = index.fabric.devices.toSorted(
    (one, other) => Number(one.kind === "host") - Number(other.kind === "host"),
  );
  return (
    <Stack>
      {port !== undefined && <LinkHistoryPanel port={port} />}
      <Panel title="Links" beside="the busiest first" isWide>
        <DataTable
          caption="Load of the links"
          rows={rows}
          keyOf={linkId}
          columns={[
            {
              title: "Link",
              cell: (link) => (
                <ScreenLink to={`/fabric?show=links&port=${encodeURIComponent(endName(link.a))}`}>
                  {names.get(linkId(link))}
                </ScreenLink>
              ),
            },
            { title: "Left to right", isNumber: true, cell: (link) => megabits(loadOf(link, "a")) },
            { title: "Right to left", isNumber: true, cell: (link) => megabits(loadOf(link, "b")) },
            { title: "Port counters", cell: ({ measured }) => (measured === undefined ? "Not read" : "Read") },
            { title: "Capacity", isNumber: true, cell: ({ capacityBps }) => speed(capacityBps) },
            {
              title: "Action",
              cell: (link) => (
                <EntryButton
                  kind="capacity"
                  name={names.get(linkId(link)) ?? ""}
                  keys={[endName(link.a), endName(link.b)]}
                />
              ),
            },
          ]}
        />
      </Panel>
      <Panel title="Sites" isWide>
        <DataTable
          caption="Sites of the devices"
          rows={devices.slice(0, limits.linksPerTable)}
          keyOf={({ name }) => name}
          columns={[
            { title: "Device", cell: ({ name }) => name },
            { title: "Type", cell: ({ kind }) => kind },
            { title: "Site", cell: ({ site }) => site ?? unknown },
            { title: "Action", cell: ({ name }) => <EntryButton kind="site" name={name} keys={[name]} /> },
          ]}
        />
      </Panel>
    </Stack>
  );
}
