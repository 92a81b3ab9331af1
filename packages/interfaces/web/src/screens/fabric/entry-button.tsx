/** Sets the site of a device or the capacity of a link. Both are entries in a list of the settings. */
import { useState } from "react";
import { withEntries } from "@trunkline/fabric";
import { settingIn, useSettings, useWhyFixed } from "../../cluster/use-setting.ts";
import { ActButton } from "../../controls/act-button.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { TextField } from "../../controls/text-field.tsx";
import { useAct } from "../../data/use-act.ts";

const kinds = {
  site: { path: "network.sites", label: "Site", help: "A name such as north. A host is in the site of its switches." },
  capacity: { path: "network.capacities", label: "Capacity", help: "Bits per second, such as 1G or 500M." },
} as const;

interface EntryButtonProps {
  readonly kind: keyof typeof kinds;
  readonly name: string;
  /** The device, or both ends of the link. */
  readonly keys: readonly string[];
}

export function EntryButton({ kind, name, keys }: EntryButtonProps) {
  const { path, label, help } = kinds[kind];
  const [draft, setDraft] = useState<string>();
  const setting = settingIn(useSettings().data?.items, path);
  const change = useAct("service.set");
  const entries = typeof setting?.value === "object" ? (setting.value ?? []) : [];
  const present =
    entries
      .find((entry) => keys.some((key) => entry.startsWith(`${key}=`)))
      ?.split("=")
      .at(-1) ?? "";
  const close = (): void => {
    setDraft(undefined);
    change.reset();
  };
  const save = (text: string): void =>
    change.mutate(
      { body: { path, value: withEntries(entries, keys, text === "" ? [] : [`${keys[0]}=${text}`]) } },
      { onSuccess: close },
    );
  return (
    <>
      <ActButton needs="admin" variant="link" why={useWhyFixed()(setting)} onAct={() => setDraft(present)}>
        Set {kind}
      </ActButton>
      {draft !== undefined && (
        <Dialog
          title={`${label} of ${name}`}
          label="Save"
          needs="admin"
          isForm
          isPending={change.isPending}
          error={change.error}
          onAct={() => save(draft.trim())}
          close={close}
        >
          <TextField
            label={label}
            value={draft}
            change={setDraft}
            help={`${help} An empty field removes the setting.`}
          />
        </Dialog>
      )}
    </>
  );
}
