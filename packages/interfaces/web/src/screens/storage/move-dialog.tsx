import { FormGroup, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { commandLine } from "@trunkline/model";
import type { DiskFormat, DiskMovePreview, DiskUse, StoragePool } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Facts } from "../../controls/facts.tsx";
import { useAct } from "../../data/use-act.ts";
import { usePreview } from "../../data/use-preview.ts";
import { poolNames } from "../../disks/pool-columns.tsx";
import { FoldedChecks } from "../../moves/folded-checks.tsx";
import { within } from "../../moves/forecast.tsx";
import { ratesMbps } from "../../moves/rates.ts";
import { useNotices } from "../../notices/notices.tsx";
import { curlOf } from "../../show/curl.ts";
import { duration, megabits, dataSize } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { Dialog } from "../../controls/dialog.tsx";

interface MoveDialogProps {
  readonly disk: DiskUse;
  readonly pools: readonly StoragePool[];
  readonly close: () => void;
}

const formats: readonly DiskFormat[] = ["qcow2", "raw"];

export function MoveDialog({ disk, pools, close }: MoveDialogProps) {
  const { vm, vmName, host, target, pool: current } = disk;
  const others = pools.filter(({ id, hosts, isActive }) => isActive && id !== current && hosts.includes(host));
  const [emptiest] = others.toSorted((one, other) => (other.freeBytes ?? 0) - (one.freeBytes ?? 0));
  const [chosen, choose] = useState<string>();
  const [format, setFormat] = useState<DiskFormat>();
  const [maxRateBps, setRate] = useState("");
  const to = chosen ?? emptiest?.name ?? "";
  const body = {
    vm,
    disk: target,
    to,
    ...(format === undefined ? {} : { format }),
    ...(maxRateBps === "" ? {} : { maxRateBps: Number(maxRateBps) }),
  } as const;
  const preview = usePreview("disk-moves.create", body, { enabled: to !== "" });
  const move = useAct("disk-moves.create");
  const notify = useNotices();
  const navigate = useNavigate();
  const from = current === null ? (disk.path ?? "its image") : poolNames(pools)(current);
  const start = (): void =>
    move.mutate(
      { body },
      {
        onSuccess: () => {
          notify({ variant: "success", title: `${target} of ${vmName} moves to ${to}` });
          void navigate("/storage?show=moves");
        },
      },
    );
  const options = { "--to": to || "POOL", "--format": format, "--rate": maxRateBps || undefined };
  const command = commandLine`trunkline disk move ${vmName} ${target} ${options}`;
  const title = `Move ${target} of ${vmName}`;
  return (
    <Dialog
      title={title}
      description={`From ${from}. A running VM keeps running; a stopped one cannot start during the copy.`}
      label="Move disk"
      isWide
      needs="operator"
      isDisabled={preview.data?.outcome !== "ready"}
      isPending={move.isPending}
      error={move.error}
      onAct={start}
      close={close}
    >
      {others.length === 0 ? (
        <p>{host} has no other active storage pool. To use storage of another host, migrate the VM with its disks.</p>
      ) : (
        <div className="tl-disk-form">
          <FormGroup label="Storage pool" fieldId="disk-to">
            <FormSelect id="disk-to" value={to} onChange={(_, value) => choose(value)}>
              {others.map(({ id, name, freeBytes }) => (
                <FormSelectOption key={id} value={name} label={`${name} (${dataSize(freeBytes)} free)`} />
              ))}
            </FormSelect>
          </FormGroup>
          <FormGroup label="Format" fieldId="disk-format">
            <FormSelect
              id="disk-format"
              value={format ?? ""}
              onChange={(_, value) => setFormat(formats.find((each) => each === value))}
            >
              <FormSelectOption value="" label={`Keep ${disk.format}`} />
              {formats
                .filter((each) => each !== disk.format)
                .map((each) => (
                  <FormSelectOption key={each} value={each} label={each} />
                ))}
            </FormSelect>
          </FormGroup>
          <FormGroup label="Bandwidth limit" fieldId="disk-rate">
            <FormSelect id="disk-rate" value={maxRateBps} onChange={(_, value) => setRate(value)}>
              <FormSelectOption value="" label="Available bandwidth" />
              {ratesMbps.map((mbps) => (
                <FormSelectOption key={mbps} value={String(mbps * 1e6)} label={megabits(mbps * 1e6)} />
              ))}
            </FormSelect>
          </FormGroup>
        </div>
      )}
      {to !== "" && (
        <AnswerView answer={preview} name="preview">
          {(found) => <Preview preview={found} />}
        </AnswerView>
      )}
      {to !== "" && (
        <p className="tl-disk-note">
          <strong>The old image stays</strong>, so the move frees no space in {from}. When the move has ended, the list
          of disk moves offers to delete it.
        </p>
      )}
      {to !== "" && <CodeLine text={command} curl={curlOf("disk-moves.create", { body })} />}
    </Dialog>
  );
}

function Preview({ preview: { checks, predicted, room, to } }: { readonly preview: DiskMovePreview }) {
  return (
    <>
      <Facts
        rows={[
          [
            "New image",
            <span key="path" className="tl-path">
              {to.path}
            </span>,
          ],
          ...(predicted === null
            ? []
            : ([
                ["Data to copy", dataSize(predicted.bytes)],
                ["Duration", within(predicted.totalMs, predicted.range, duration)],
                ["Pause of the VM", duration(predicted.pauseMs)],
                ["Limited by", predicted.limitedBy],
              ] as const)),
          ...(room === null
            ? []
            : ([["Room after reserves and other copies", dataSize(room.availableBytes)]] as const)),
        ]}
      />
      <FoldedChecks checks={checks} />
    </>
  );
}
