/** Table of links and segments. Links that carry a segment on one end only come first. */
import { linkId } from "@trunkline/fabric";
import { limits } from "../../limits.ts";
import { carriageOf, lackingPorts } from "../../network/vlan-carriage.ts";
import type { Carriage } from "../../network/vlan-carriage.ts";
import { linkNames } from "../../network/link-names.ts";
import { plural } from "../../show/units.ts";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { PartProps } from "./part.ts";

const signs: Readonly<Record<Carriage, readonly [sign: string, text: string]>> = {
  on: ["●", "Carried"],
  half: ["◐", "Missing on one end"],
  spare: ["◌", "On one end only, not needed"],
  off: ["–", "Not carried"],
  unknown: ["?", "Unknown"],
};

export function VlanMatrix({ index }: PartProps) {
  const { segments, links } = index.fabric;
  const columns = segments.map(({ name, vlan }) => ({
    name,
    vlan,
    carriage: carriageOf(index, name),
    lacking: lackingPorts(index, name),
  }));
  const halves = (id: string): number => columns.filter(({ carriage }) => carriage.get(id) === "half").length;
  const names = linkNames(links);
  const ids = links.map(linkId).toSorted((one, other) => halves(other) - halves(one) || (one < other ? -1 : 1));
  if (ids.length === 0 || segments.length === 0)
    return (
      <StateView
        kind="empty"
        title="No links or segments"
        what="Describe them in a fabric document. Create one from the observations of hosts and switches:"
        command="trunkline network import --help"
      />
    );
  const left = ids.length - limits.linksPerTable;
  return (
    <>
      <p className="tl-subtle">
        {Object.values(signs)
          .map(([sign, text]) => `${sign} ${text}`)
          .join(", ")}
      </p>
      <DataTable
        caption="VLANs by link"
        rows={ids.slice(0, limits.linksPerTable)}
        keyOf={(id) => id}
        columns={[
          {
            title: "Link",
            cell: (id: string) => (
              <span className="tl-link-name" title={id}>
                {names.get(id)}
              </span>
            ),
          },
          ...columns.map(({ name, vlan, carriage, lacking }) => ({
            title: `${name}\n(VLAN ${vlan})`,
            cell: (id: string) => {
              const mark = carriage.get(id) ?? "unknown";
              const port = mark === "half" ? lacking.get(id) : undefined;
              const text = port === undefined ? signs[mark][1] : `Missing on ${port}`;
              return (
                <span className="tl-carriage" data-carriage={mark} title={text}>
                  <span aria-hidden="true">{signs[mark][0]}</span>
                  <span className={port === undefined ? "pf-v6-screen-reader" : undefined}> {text}</span>
                </span>
              );
            },
          })),
        ]}
      />
      {left > 0 && <p className="tl-subtle">{plural(left, "more link")}. trunkline network show --json lists all.</p>}
    </>
  );
}
