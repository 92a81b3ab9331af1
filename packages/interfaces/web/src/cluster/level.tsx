/** The automation level of a function. Only the Automation page changes it. */
import { useState } from "react";
import type { ReactNode } from "react";
import { ScreenLink } from "../controls/screen-link.tsx";
import type { Feature, Level } from "./features.ts";
import { LevelDialog } from "./level-dialog.tsx";
import { settingIn, useSettings, useWhyFixed } from "./use-setting.ts";

interface KnownLevel {
  /** undefined: not loaded. */
  readonly level: Level | undefined;
  /** Why the user cannot change the level. undefined: the user can. */
  readonly why: string | undefined;
  readonly choose: () => void;
  readonly dialog: ReactNode;
}

export function useLevel(feature: Feature): KnownLevel {
  const settings = useSettings();
  const whyFixed = useWhyFixed();
  const [isOpen, setOpen] = useState(false);
  const setting = settingIn(settings.data?.items, feature.path);
  const level = feature.levels.find(({ value }) => value === setting?.value);
  return {
    level,
    why: setting === undefined ? undefined : whyFixed(setting),
    choose: () => setOpen(true),
    dialog: isOpen && level !== undefined && (
      <LevelDialog feature={feature} current={level.value} close={() => setOpen(false)} />
    ),
  };
}

export function LevelLink({ feature }: { readonly feature: Feature }) {
  const { level } = useLevel(feature);
  if (level === undefined) return null;
  return (
    <span className="tl-level">
      Mode: <ScreenLink to="/cluster">{level.label}</ScreenLink>
    </span>
  );
}
