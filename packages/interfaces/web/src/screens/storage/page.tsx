import "./storage.css";
import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useSearchParams } from "react-router";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { Disks } from "./disks.tsx";
import { DiskMoves } from "./disk-moves.tsx";
import { Leftovers } from "./leftovers.tsx";
import { Pools } from "./pools.tsx";

const parts = [
  ["pools", "Pools", Pools],
  ["disks", "Disks", Disks],
  ["moves", "Disk moves", DiskMoves],
  ["files", "Unused files", Leftovers],
] as const;

export function Page() {
  const [params, setParams] = useSearchParams();
  const [shown, , Part] = parts.find(([name]) => name === params.get("show")) ?? parts[0];
  return (
    <>
      <ScreenHead title="Storage">
        <ToggleGroup isCompact aria-label="View">
          {parts.map(([name, title]) => (
            <ToggleGroupItem
              key={name}
              text={title}
              isSelected={shown === name}
              onChange={() => setParams(name === "pools" ? {} : { show: name }, { replace: true })}
            />
          ))}
        </ToggleGroup>
      </ScreenHead>
      <Stack>
        <Part />
      </Stack>
    </>
  );
}
