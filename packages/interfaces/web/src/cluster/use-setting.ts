import type { AnswerOf } from "@trunkline/api";
import { useAnswer } from "../data/use-answer.ts";
import type { Answer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { useMay } from "../session/session.ts";
import type { Feature } from "./features.ts";
import { fieldSpecs } from "./setting-fields.ts";
import type { Setting } from "./setting-fields.ts";

export const useSettings = (): Answer<AnswerOf<"service.settings">> =>
  useAnswer("service.settings", {}, { everyMs: limits.slowRefreshMs });

export const settingIn = (items: readonly Setting[] | undefined, path: string): Setting | undefined =>
  items?.find((item) => item.path === path);

/** Settings of a function that can change while the controller runs, without the automation level. */
export const settingsOf = (items: readonly Setting[], { path: level }: Feature): readonly Setting[] =>
  items.filter(
    ({ path, isChangeable }) =>
      path !== level &&
      path.startsWith(level.slice(0, level.indexOf(".") + 1)) &&
      // The configuration file may fix settings that have a label.
      (isChangeable === true || path in fieldSpecs),
  );

/** Returns why the user cannot change a setting. undefined: the user can. */
export function useWhyFixed(): (setting: Setting | undefined) => string | undefined {
  const may = useMay("admin");
  return (setting) => {
    if (!may) return "Requires the admin role";
    return setting?.isChangeable === true ? undefined : "Set in the configuration file of the controller";
  };
}
