import { Handle, Position } from "@xyflow/react";
import type { Node, NodeProps } from "@xyflow/react";
import { memo, useContext } from "react";
import type { DragEvent } from "react";
import { useNavigate } from "react-router";
import { useMay } from "../session/session.ts";
import { powerTexts } from "../show/power-text.ts";
import { percent } from "../show/units.ts";
import type { Placed } from "./layout.ts";
import { selectEnd, useMapView, useLayerMarks } from "./map-view.ts";
import { useAlarmsOf } from "../alarms/active-alarms.tsx";
import { hostSummary } from "./host-summary.ts";
import { useTopology } from "./topology-data.ts";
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

const chipsShown = 8;

export const DeviceCard = memo(function DeviceCard({ data: { placed } }: NodeProps<DeviceNode>) {
  const { index, hosts, vmsOf, past, drawing, isSummary } = useTopology();
  const { highlights, selected = [] } = useContext(EmphasisContext);
  const emphasis = highlights.find(({ devices }) => devices?.includes(placed.name))?.kind;
  const texts = drawing.texts.get(placed.name);
  const { get, set, layer } = useMapView();
  const navigate = useNavigate();
  const mayMove = useMay("operator");
  const note = useLayerMarks()?.devices.get(placed.name);
  const host = hosts.get(placed.name);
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
          <strong>{texts?.title ?? placed.name}</strong>
          <span className="tl-subtle" title={texts?.note}>
            {note ?? status ?? (summary === undefined && kind)}
          </span>
        </span>
        {summary !== undefined && (
          <>
            {past === undefined && host?.reach.kind === "up" && !(drawing.isDense && status !== undefined) && (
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
        {name} {percent(ratio)}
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
  const shown =
    vms.length > chipsShown ? vms.toSorted((one, other) => rank(one) - rank(other)).slice(0, chipsShown - 1) : vms;
  return (
    <span className="tl-chips">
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
          {vm.name}
        </span>
      ))}
      {vms.length > shown.length && <span className="tl-chip">+{vms.length - shown.length}</span>}
    </span>
  );
}
