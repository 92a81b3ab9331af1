/** Shows the automation level of a function, with a button or a switch that opens the dialog to change it. */
import { Switch } from "@patternfly/react-core";
import { useState } from "react";
import type { ReactNode } from "react";
import { ActButton } from "../controls/act-button.tsx";
import type { Feature, Level } from "./features.ts";
import { LevelDialog } from "./level-dialog.tsx";
import { settingIn, useSettings, useWhyFixed } from "./use-setting.ts";

interface KnownLevel {
  /** undefined: not loaded. */
  readonly level: Level | undefined;
  /** Why the user cannot change the level. undefined: the user can. */
  readonly why: string | undefined;
  readonly choose: (initial?: string) => void;
  readonly dialog: ReactNode;
}

export function useLevel(feature: Feature): KnownLevel {
  const settings = useSettings();
  const whyFixed = useWhyFixed();
  const [initial, setInitial] = useState<string>();
  const setting = settingIn(settings.data?.items, feature.path);
  const level = feature.levels.find(({ value }) => value === setting?.value);
  return {
    level,
    why: setting === undefined ? undefined : whyFixed(setting),
    choose: (value) => setInitial(value ?? level?.value),
    dialog: initial !== undefined && level !== undefined && (
      <LevelDialog feature={feature} current={level.value} initial={initial} close={() => setInitial(undefined)} />
    ),
  };
}

export function LevelButton({ feature }: { readonly feature: Feature }) {
  const { level, why, choose, dialog } = useLevel(feature);
  if (level === undefined) return null;
  return (
    <span className="tl-level">
      <span>
        {feature.title}: <strong>{level.label}</strong>
      </span>
      <ActButton needs="admin" variant="secondary" why={why} onAct={() => choose()}>
        Change mode
      </ActButton>
      {dialog}
    </span>
  );
}

export function LevelSwitch({ feature, known }: { readonly feature: Feature; readonly known: KnownLevel }) {
  const { level, why, choose } = known;
  const { levels, offLevel, title } = feature;
  const automatic = levels.slice(levels.findIndex(({ value }) => value === offLevel) + 1);
  return (
    <span title={why}>
      <Switch
        id={`switch-${title}`}
        label={`Automatic ${title.toLowerCase()}`}
        isChecked={level !== undefined && automatic.includes(level)}
        isDisabled={level === undefined || why !== undefined}
        onChange={(_, isOn) => choose(isOn ? automatic.at(-1)?.value : offLevel)}
      />
    </span>
  );
}
