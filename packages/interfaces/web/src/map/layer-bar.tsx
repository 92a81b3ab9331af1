import { Button, FormSelect, FormSelectOption, TextInput, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import type { FabricIndex } from "@trunkline/fabric";
import { useAddress } from "../data/use-address.ts";
import { useTyped } from "../data/use-typed.ts";
import { limits } from "../limits.ts";
import { endpointNamed, segmentNamed, whyNoEnd } from "./layers.ts";
import { layers } from "./map-view.ts";
import type { MapView } from "./map-view.ts";
import type { TopologyData } from "./topology-data.ts";
import type { ReactNode } from "react";

interface LayerBarProps {
  readonly data: TopologyData;
  readonly view: MapView;
  readonly children: ReactNode;
}

export function LayerBar({ data: { index, past }, view, children }: LayerBarProps) {
  const { layer, get, set } = view;
  const { endpoints, devices } = index.fabric;
  const named = devices.flatMap(({ name }) => (endpointNamed(index, name) === undefined ? [] : [name]));
  const ends = [...new Set([...endpoints.map(({ name }) => name), ...named])];
  return (
    <div className="tl-layers">
      <ToggleGroup isCompact aria-label="Layer">
        {layers.map(([name, title]) => (
          <ToggleGroupItem
            key={name}
            text={title}
            isSelected={layer === name}
            onChange={() => set({ layer: name === "now" ? "" : name })}
          />
        ))}
      </ToggleGroup>
      {children}
      {past === undefined && (
        <Button variant="link" size="sm" onClick={() => set({ time: new Date().toISOString() })}>
          Replay
        </Button>
      )}
      {(layer === "vlan" || layer === "gateway") && <SegmentChoice index={index} view={view} />}
      {layer === "path" && (
        <>
          {(["from", "to"] as const).map((field) => (
            <Choice
              key={field}
              field={field}
              title={field === "from" ? "Source" : "Destination"}
              names={ends}
              problem={whyNoEnd(index, get(field))}
              view={view}
            />
          ))}
          <Choice
            field="vm"
            title="Migrated VM"
            names={endpoints.filter(({ kind }) => kind === "vm").map(({ name }) => name)}
            view={view}
          />
          <Choice
            field="target"
            title="Target host"
            names={devices.filter(({ kind }) => kind === "host").map(({ name }) => name)}
            view={view}
          />
        </>
      )}
    </div>
  );
}

function SegmentChoice({ index, view: { get, set } }: { readonly index: FabricIndex; readonly view: MapView }) {
  const { segments } = index.fabric;
  const named = segmentNamed(index, get("segment") || (segments[0]?.name ?? ""));
  const typed = useTyped(useAddress(), "segment");
  return (
    <>
      <FormSelect
        className="tl-layers__segment"
        aria-label="Segment"
        value={typeof named === "string" ? named : ""}
        onChange={(_, segment) => set({ segment })}
      >
        {typeof named !== "string" && <FormSelectOption value="" label="No known segment" />}
        {segments.map(({ name, vlan }) => (
          <FormSelectOption key={name} value={name} label={`${name} (VLAN ${vlan})`} />
        ))}
      </FormSelect>
      <label className="tl-layers__choice">
        or VLAN
        <TextInput
          aria-label="VLAN number"
          inputMode="numeric"
          placeholder="1 to 4094"
          value={/^(?:VLAN )?(\d*)$/.exec(typed.text)?.[1] ?? ""}
          onChange={(_, text) => typed.type(text.replaceAll(/\D/g, ""))}
        />
      </label>
    </>
  );
}

interface ChoiceProps {
  readonly field: "from" | "to" | "vm" | "target";
  readonly title: string;
  readonly names: readonly string[];
  readonly problem?: string | undefined;
  readonly view: MapView;
}

/** Text field with suggestions, because there may be thousands of names. */
function Choice({ field, title, names, problem, view: { get, set } }: ChoiceProps) {
  const value = get(field);
  const text = problem ?? (value === "" || names.includes(value) ? undefined : "Not on the map");
  const fitting = names.filter((name) => name.includes(value)).slice(0, limits.suggestions);
  return (
    <label className="tl-layers__choice">
      {title}
      <TextInput
        aria-label={title}
        list={`names-${field}`}
        value={value}
        onChange={(_, text) => set({ [field]: text })}
        validated={text === undefined ? "default" : "error"}
        aria-describedby={text === undefined ? undefined : `problem-${field}`}
      />
      {text !== undefined && (
        <span id={`problem-${field}`} className="tl-layers__problem">
          {text}
        </span>
      )}
      <datalist id={`names-${field}`}>
        {fitting.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </label>
  );
}
