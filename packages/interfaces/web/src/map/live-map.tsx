/** The map of the Overview with its layers, its replay, and the same data as lists. */
import { Alert, ToggleGroup, ToggleGroupItem, Button } from "@patternfly/react-core";
import type { FabricIndex, TrombonePath, LinkOnMap } from "@trunkline/fabric";
import { unreadSwitches, copiedRatio } from "@trunkline/model";
import { useMemo } from "react";
import { percent, plural, speed } from "../show/units.ts";
import { DevicePanel } from "./device-panel.tsx";
import { LayerBar } from "./layer-bar.tsx";
import { MarksContext, useMapView, useMarks, useLayerMarks } from "./map-view.ts";
import type { MapView, LayerName } from "./map-view.ts";
import { TopologyContext, useTopology } from "./topology-data.ts";
import type { TopologyData } from "./topology-data.ts";
import { TopologyMap } from "./topology-map.tsx";
import { markTexts } from "./layers.ts";
import { useNow } from "../show/now.ts";
import { moment } from "../show/time.ts";
import { neighbourMove, spanOf } from "./replay.ts";
import { LoadBar } from "../controls/load-bar.tsx";
import { DataTable } from "../table/data-table.tsx";
import type { Column } from "../table/data-table.tsx";
import { hostSummary } from "./host-summary.ts";
import type { Placed } from "./layout.ts";
import { deviceName, linkNames } from "../network/link-names.ts";
import { useIsNarrow } from "../show/narrow.ts";
import { sortLinks } from "./sort-links.ts";
import { useLive } from "../live/live-provider.tsx";
import { phaseTexts } from "../moves/outcome-label.tsx";
import { EmphasisContext, HighlightLegend } from "./highlight-layer.tsx";
import { copiesOf, fullLinks, measuredFlows, missingNetworks, tromboneOf } from "./highlights.ts";
import type { Highlight } from "./highlights.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";

interface ReplayBarProps {
  readonly past: NonNullable<TopologyData["past"]>;
  /** Called with a time in milliseconds since 1970. undefined: current state. */
  readonly go: (time: number | undefined) => void;
}

const stepMs = 1_000;

function ReplayBar({ past: { at, moves }, go }: ReplayBarProps) {
  const now = useNow();
  const first = Math.min(at, ...moves.flatMap((move) => spanOf(move)?.from ?? []));
  const shown = moment(at);
  const step = (direction: "next" | "previous", text: string) => {
    const time = neighbourMove(moves, at, direction);
    return (
      <Button variant="secondary" size="sm" isAriaDisabled={time === undefined} onClick={() => go(time ?? at)}>
        {text}
      </Button>
    );
  };
  return (
    <Alert component="p" isInline variant="info" title={`Replay: ${shown}`}>
      <div className="tl-replay">
        {step("previous", "Previous migration")}
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={shown}
          min={first}
          max={Math.max(now, at)}
          step={stepMs}
          value={at}
          onChange={({ target }) => go(Number(target.value))}
        />
        {step("next", "Next migration")}
        <Button size="sm" onClick={() => go(undefined)}>
          Exit replay
        </Button>
      </div>
      {moves.length === 0
        ? "No migrations yet."
        : "Hosts of VMs come from the migration history. Link loads are estimated from the fabric document and the migrations."}
    </Alert>
  );
}

const bands = [
  ["low", "Below 75 %"],
  ["high", "Below 90 %"],
  ["full", "90 % or more"],
  ["unknown", "Unknown"],
  ["copy", "Migrations"],
] as const;

const marks = {
  vlan: ["on", "half", "spare", "off", "unknown"],
  path: ["before", "after", "both"],
} as const;

function Legend({ layer, data: { index } }: { readonly layer: LayerName; readonly data: TopologyData }) {
  if (layer !== "load") {
    return (
      <ul className="tl-legend" aria-label="Legend">
        {marks[layer === "path" ? "path" : "vlan"].map((mark) => (
          <li key={mark}>
            <svg width="28" height="10" className="tl-marked" data-mark={mark} aria-hidden="true">
              <line x1="0" y1="5" x2="28" y2="5" />
            </svg>
            {markTexts[mark]}
          </li>
        ))}
      </ul>
    );
  }
  return (
    <ul className="tl-legend" aria-label="Legend">
      {bands.map(([band, text]) => (
        <li key={band}>
          <svg width="16" height="10" aria-hidden="true">
            <rect className="tl-arrow" data-band={band} x="1" y="1" width="14" height="8" />
          </svg>
          {text}
        </li>
      ))}
      <li className="tl-subtle">{sourceText(index)}</li>
    </ul>
  );
}

function sourceText(index: FabricIndex): string {
  const { links, flows } = index.fabric;
  const [all, measured] = [links.length, links.filter((link) => link.measured !== undefined).length];
  const others = flows.length > 0 ? "estimated from the flows" : "estimated from the traffic of VMs";
  if (measured === 0) return `Link loads ${others}`;
  return measured === all
    ? "Link loads measured at the ports"
    : `${measured} of ${plural(all, "link")} measured at the ports, others ${others}`;
}

/** @param time milliseconds since 1970. undefined: current state. */
const goTo =
  ({ set }: MapView) =>
  (time: number | undefined): void =>
    set({ time: time === undefined ? "" : new Date(time).toISOString() });

interface LiveMapProps {
  readonly data: TopologyData;
  readonly view: MapView;
  readonly trombones: readonly TrombonePath[];
  /** The devices of the selected problem. */
  readonly selected: readonly string[];
}

function useHighlights(data: TopologyData, trombones: readonly TrombonePath[]): readonly Highlight[] {
  const { index, matrix, placement, links, moves, isSummary, past } = data;
  const live = useLive(({ progress }) => progress);
  const isNow = past === undefined;
  const lasting = useMemo(
    () => [
      ...missingNetworks(index, isNow ? matrix : undefined),
      ...trombones.map((one) => tromboneOf(index, one, placement)),
      ...(index.device(unreadSwitches) === undefined ? [] : measuredFlows(index, placement, matrix)),
    ],
    [index, matrix, placement, trombones, isNow],
  );
  return useMemo(() => {
    const running = moves.flatMap(({ request: { id, vmName, source, target }, progress, state }) => {
      const now = (isNow ? live.get(id) : undefined) ?? progress;
      const note = now === null ? phaseTexts[state.phase] : percent(copiedRatio(now));
      return state.phase === "queued" ? [] : [{ name: vmName, source, target, note }];
    });
    const copies = copiesOf(index, running);
    // Bands would hide the figures of the other layers.
    return isSummary
      ? [...copies, ...lasting, ...fullLinks(index, links.values())]
      : copies.map((copy) => ({ ...copy, links: [] }));
  }, [index, moves, live, lasting, links, isSummary, isNow]);
}

export function LiveMap({ data, view, trombones, selected }: LiveMapProps) {
  const marks = useMarks(data, view);
  const highlights = useHighlights(data, trombones);
  // A link is often full only for seconds, so its mark must not stay for a minute.
  useAnswer(
    "fabric.show",
    {},
    { everyMs: limits.chartRefreshMs, enabled: highlights.some(({ kind }) => kind === "full") },
  );
  // On phones, the figures of the links would overlap.
  const isListUsual = useIsNarrow() && view.layer !== "now";
  const isList = view.get("view") === "" ? isListUsual : view.get("view") === "list";
  const at = view.get("at");
  const lines = marks?.lines;
  return (
    <TopologyContext value={data}>
      <MarksContext value={marks}>
        {(data.isSummary ? [] : data.problems).map((problem) => (
          <Alert component="p" key={problem} isInline isPlain variant="warning" title={problem} />
        ))}
        {data.links.size === 0 && !data.isSummary && (
          <Alert
            component="p"
            isInline
            isPlain
            variant="info"
            title="No link is known. Add your switches under Network, or turn on measured traffic."
          />
        )}
        <LayerBar data={data} view={view}>
          <ToggleGroup isCompact aria-label="View">
            <ToggleGroupItem
              text="Map"
              isSelected={!isList}
              onChange={() => view.set({ view: isListUsual ? "map" : "" })}
            />
            <ToggleGroupItem text="Lists" isSelected={isList} onChange={() => view.set({ view: "list" })} />
          </ToggleGroup>
        </LayerBar>
        {data.past !== undefined && <ReplayBar past={data.past} go={goTo(view)} />}
        <div className="tl-topology" data-panel={at === "" ? "closed" : "open"}>
          <div className="tl-topology__main">
            {isList ? (
              <TopologyLists />
            ) : (
              <EmphasisContext value={{ highlights, selected }}>
                <TopologyMap />
              </EmphasisContext>
            )}
            {view.layer === "now" ? (
              !isList && <HighlightLegend highlights={highlights} />
            ) : (
              <Legend layer={view.layer} data={data} />
            )}
          </div>
          {at !== "" && <DevicePanel name={at} close={() => view.set({ at: "" })} />}
        </div>
        {lines !== undefined && (
          <pre className="tl-lines" aria-label="Layer details" role="status">
            {lines.join("\n")}
          </pre>
        )}
      </MarksContext>
    </TopologyContext>
  );
}

function TopologyLists() {
  const { index, layout, links, hosts, vmsOf, past } = useTopology();
  const { set, get, layer } = useMapView();
  const marks = useLayerMarks();
  const devices: readonly Column<Placed>[] = [
    {
      title: "Device",
      cell: ({ name }) => (
        <Button variant="link" isInline onClick={() => set({ at: name })}>
          {deviceName(name)}
        </Button>
      ),
    },
    { title: "Type", cell: ({ name }) => index.device(name)?.kind },
    { title: "Site", cell: ({ name }) => index.siteOf(name) ?? "–" },
    {
      title: "State",
      cell: ({ name }) => {
        const host = hosts.get(name);
        if (host === undefined) return "";
        const vms = vmsOf.get(name);
        return past === undefined ? hostSummary(host, vms).text : plural(vms?.length ?? 0, "VM");
      },
    },
    ...(marks === undefined
      ? []
      : [{ title: "On this layer", cell: ({ name }: Placed) => marks.devices.get(name) ?? "" }]),
  ];
  const names = linkNames(index.fabric.links);
  const cables: readonly Column<LinkOnMap>[] = [
    { title: "Link", sort: "name", cell: ({ id }) => <span title={id}>{names.get(id)}</span> },
    { title: "Capacity", sort: "capacity", isNumber: true, cell: ({ capacityBps }) => speed(capacityBps) },
    {
      title: "Left to right",
      sort: "outbound",
      cell: ({ a, b, aToB }) => <LoadBar name={`From ${a} to ${b}`} ratio={aToB.ratio} />,
    },
    {
      title: "Right to left",
      sort: "inbound",
      cell: ({ a, b, bToA }) => <LoadBar name={`From ${b} to ${a}`} ratio={bToA.ratio} />,
    },
    ...(marks === undefined
      ? []
      : [
          {
            title: "On this layer",
            cell: ({ id }: LinkOnMap) => markTexts[marks.links.get(id) ?? (layer === "path" ? "elsewhere" : "off")],
          },
        ]),
  ];
  const sorting = {
    by: get("sort") || "load",
    isDescending: get("order") !== "ascending",
    change: (sort: string, isDescending: boolean) => set({ sort, order: isDescending ? "" : "ascending" }),
  };
  return (
    <div className="tl-lists">
      <DataTable caption="Devices" columns={devices} rows={layout.devices} keyOf={({ name }) => name} />
      <DataTable
        caption="Links"
        columns={cables}
        rows={sortLinks([...links.values()], names, sorting)}
        sorting={sorting}
        keyOf={({ id }) => id}
      />
    </div>
  );
}
