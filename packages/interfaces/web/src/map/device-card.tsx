import { Handle, Position } from "@xyflow/react";
import type { Node, NodeProps } from "@xyflow/react";
import { memo, useContext } from "react";
import type { DragEvent } from "react";
import { useNavigate } from "react-router";
import { linkId } from "@trunkline/fabric";
import { useMay } from "../session/session.ts";
import { powerTexts } from "../show/power-text.ts";
import { megabits, percent, unknown } from "../show/units.ts";
import type { Placed } from "./layout.ts";
import { selectEnd, useMapView, useLayerMarks } from "./map-view.ts";
import { useAlarmsOf } from "../alarms/active-alarms.tsx";
import { hostSummary } from "./host-summary.ts";
import { useTopology } from "./topology-data.ts";
import type { TopologyData } from "./topology-data.ts";
import { markTexts } from "./layers.ts";
import type { LayerMarks } from "./layers.ts";
import { shortTexts } from "./link-edge.tsx";
import { bandOf } from "../controls/load-bar.tsx";
import { EmphasisContext } from "./highlight-layer.tsx";

/**
 * Custom data types, so that drags from other applications are ignored. The source host is part of the type because
 * browsers hide the data of a drag until the drop.
 */
const vmType = "application/x-trunkline-vm";
const fromType = (host: string): string =>
  `application/x-trunkline-from-${[...new TextEncoder().encode(host)].join("-")}`;

const carry =
  (vm: string, host: string) =>
  (event: DragEvent): void => {
    event.dataTransfer.setData(vmType, vm);
    event.dataTransfer.setData(fromType(host), host);
    event.dataTransfer.effectAllowed = "move";
  };

interface DropProps {
  readonly onDragOver: (event: DragEvent) => void;
  readonly onDrop: (event: DragEvent) => void;
}

function dropOn(host: string, onVm: (vm: string) => void): DropProps {
  const isTaken = ({ dataTransfer: { types } }: DragEvent): boolean =>
    types.includes(vmType) && !types.includes(fromType(host));
  return {
    onDragOver: (event) => {
      if (isTaken(event)) event.preventDefault();
    },
    onDrop: (event) => {
      if (!isTaken(event)) return;
      event.preventDefault();
      onVm(event.dataTransfer.getData(vmType));
    },
  };
}

export type DeviceNode = Node<{ readonly placed: Placed }, "device">;

/** Two VMs with names of this length fit in one row of a host. */
const shortName = 9;

/** Shrinks a long name, because names of hosts and VMs often differ only at their end. @param width in pixels. */
const fitted = (text: string, width: number) => ({ fontSize: `clamp(0.65em, ${(1.7 * width) / text.length}px, 1em)` });

/** A small host has no links of its own on the map, so it states their load or their marks. */
function uplinkNote({ index, links, isSummary }: TopologyData, host: string, marks?: LayerMarks): string | undefined {
  const own = index.linksOf(host).flatMap(({ link }) => links.get(linkId(link)) ?? []);
  if (own.some(({ isUp }) => !isUp)) return "Link down";
  if (isSummary) return undefined;
  if (marks !== undefined) {
    const found = own.flatMap(({ id }) => marks.links.get(id) ?? []);
    const mark = found.find((one) => one === "half" || one === "unknown");
    const [text] = (mark === undefined ? found : [mark]).map((one) => shortTexts[one] ?? markTexts[one]);
    return mark === undefined ? (marks.devices.get(host) ?? text) : text;
  }
  const [busiest] = own
    .flatMap(({ aToB, bToA }) => [aToB, bToA])
    .toSorted((one, other) => (other.ratio ?? 0) - (one.ratio ?? 0) || (other.bps ?? 0) - (one.bps ?? 0));
  return busiest && (busiest.ratio === null ? megabits(busiest.bps) : `Uplink ${percent(busiest.ratio)}`);
}

export const DeviceCard = memo(function DeviceCard({ data: { placed } }: NodeProps<DeviceNode>) {
  const topology = useTopology();
  const { index, hosts, vmsOf, past, drawing, isSummary } = topology;
  const { highlights, selected = [] } = useContext(EmphasisContext);
  const { kind: emphasis, isWarning } = highlights.find(({ devices }) => devices?.includes(placed.name)) ?? {};
  const texts = drawing.texts.get(placed.name);
  const { get, set, layer } = useMapView();
  const navigate = useNavigate();
  const mayMove = useMay("operator");
  const marks = useLayerMarks();
  const host = hosts.get(placed.name);
  const note =
    drawing.isDense && host?.reach.kind === "up"
      ? uplinkNote(topology, placed.name, marks)
      : marks?.devices.get(placed.name);
  const title = texts?.title ?? placed.name;
  const kind =
    emphasis === "trombone" ? "active gateway" : (texts?.note ?? index.device(placed.name)?.kind ?? "device");
  const alarms = useAlarmsOf(placed.name);
  const isCritical = alarms.some(({ severity }) => severity === "critical");
  const alarmText = alarms.length === 0 ? undefined : isCritical ? "Critical" : "Warning";
  const summary = host === undefined ? undefined : hostSummary(host, vmsOf.get(placed.name));
  const state = isSummary && summary?.state === "Connected" ? undefined : summary?.state;
  const status = past === undefined ? (state ?? alarmText) : undefined;
  return (
    <>
      <Handle type="target" position={Position.Top} isConnectable={false} />
      <Handle type="source" position={Position.Bottom} isConnectable={false} />
      <button
        type="button"
        className="tl-device"
        data-device={placed.name}
        data-tier={placed.tier}
        data-kind={emphasis}
        data-warning={isWarning === true && !isCritical}
        data-selected={selected.includes(placed.name)}
        title={summary && `${placed.name}: ${summary.text}`}
        data-trouble={past === undefined && (summary?.hasProblem === true || isCritical) ? "yes" : undefined}
        aria-pressed={get("at") === placed.name}
        onClick={({ target }) => {
          const chip = target instanceof HTMLElement ? target.closest<HTMLElement>("[data-vm]") : null;
          if (layer === "path") selectEnd({ get, set }, chip?.dataset["vm"] ?? placed.name);
          else if (index.device(placed.name) !== undefined) set({ at: get("at") === placed.name ? "" : placed.name });
        }}
        {...(host === undefined || past !== undefined || !mayMove
          ? {}
          : dropOn(placed.name, (vm) => void navigate(moveTo(vm, placed.name))))}
      >
        <span className="tl-device__head">
          <strong style={fitted(title, placed.width - 24)}>{title}</strong>
          <span className="tl-subtle" title={note ?? texts?.note}>
            {note ?? status ?? (summary === undefined && kind)}
          </span>
        </span>
        {summary !== undefined && (
          <>
            {past === undefined &&
              host?.reach.kind === "up" &&
              !(drawing.isDense && (note ?? status) !== undefined) && (
                <span className="tl-device__bars">
                  <Strip name="CPU" ratio={summary.cpuRatio} />
                  <Strip name="RAM" ratio={summary.memoryRatio} />
                </span>
              )}
            {!drawing.isDense && <Chips host={placed.name} />}
          </>
        )}
      </button>
    </>
  );
});

/** Dropping a VM does not migrate it. The migration page opens and shows the checks first. */
const moveTo = (vm: string, target: string): string => `/migrate?${new URLSearchParams({ vm, target }).toString()}`;

function Strip({ name, ratio }: { readonly name: string; readonly ratio: number | null }) {
  return (
    <span className="tl-strip" data-band={bandOf(ratio ?? 0)}>
      <span className="tl-number">
        {name} {ratio === null ? unknown : percent(ratio)}
      </span>
      <progress max={1} aria-hidden="true" value={ratio ?? 0} />
    </span>
  );
}

function Chips({ host }: { readonly host: string }) {
  const { vmsOf, moves, hasMoreVms, past } = useTopology();
  const mayMove = useMay("operator") && past === undefined;
  const { highlights } = useContext(EmphasisContext);
  const kindOf = (vm: string) => highlights.find(({ vms }) => vms?.includes(vm))?.kind;
  const vms = vmsOf.get(host) ?? [];
  if (hasMoreVms) return null;
  const moving = new Set(moves.filter(({ state }) => state.phase !== "queued").map(({ request }) => request.vm));
  const rank = ({ name }: { readonly name: string }): number => Number(kindOf(name) === undefined);
  const isWide = vms.some(({ name }) => name.length > shortName);
  const chipsShown = isWide ? 3 : 6;
  const shown =
    vms.length > chipsShown ? vms.toSorted((one, other) => rank(one) - rank(other)).slice(0, chipsShown - 1) : vms;
  return (
    <span className="tl-chips" data-wide={isWide}>
      {shown.map((vm) => (
        <span
          key={vm.id}
          className="tl-chip nodrag nopan"
          data-vm={vm.name}
          data-kind={kindOf(vm.name)}
          data-state={moving.has(vm.id) ? "moving" : vm.power === "running" ? "running" : "off"}
          title={`${vm.name}: ${moving.has(vm.id) ? "Migrating" : powerTexts[vm.power]}`}
          {...(mayMove && vm.power === "running" && !moving.has(vm.id)
            ? { draggable: true, onDragStart: carry(vm.id, host) }
            : {})}
        >
          <span style={fitted(vm.name, isWide ? 190 : 96)}>{vm.name}</span>
        </span>
      ))}
      {vms.length > shown.length && <span className="tl-chip">+{vms.length - shown.length}</span>}
    </span>
  );
}
