import { Button } from "@patternfly/react-core";
import { AdjustIcon } from "@patternfly/react-icons/dist/esm/icons/adjust-icon";
import { MoonIcon } from "@patternfly/react-icons/dist/esm/icons/moon-icon";
import { SunIcon } from "@patternfly/react-icons/dist/esm/icons/sun-icon";
import { useState } from "react";
import { useCommand } from "../commands/commands.tsx";
import { chooseTheme, chosenTheme, themes } from "./theme.ts";
import type { Theme } from "./theme.ts";

const icons = { system: <AdjustIcon />, light: <SunIcon />, dark: <MoonIcon /> };

export function ThemeChoice() {
  const [theme, setTheme] = useState(chosenTheme);
  const next = themes[(themes.indexOf(theme) + 1) % themes.length] ?? "system";
  const label = `Theme: ${theme}. Switch to ${next}`;
  const change = (chosen: Theme): void => {
    chooseTheme(chosen);
    setTheme(chosen);
  };
  const command = (chosen: Theme) => ({
    label: `Switch to ${chosen} theme`,
    alsoCalled: [`${chosen} mode`],
    isMinor: true,
    run: () => change(chosen),
    isOn: chosen !== theme,
  });
  useCommand(command("system"));
  useCommand(command("light"));
  useCommand(command("dark"));
  return <Button variant="plain" aria-label={label} title={label} icon={icons[theme]} onClick={() => change(next)} />;
}
