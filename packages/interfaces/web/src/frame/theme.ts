/** Stores the selected theme in the browser, and sets PatternFly's classes on the root element. */
export const themes = ["system", "light", "dark"] as const;
export type Theme = (typeof themes)[number];

const storageKey = "trunkline-theme";
const prefersDark = window.matchMedia("(prefers-color-scheme: dark)");
const prefersContrast = window.matchMedia("(prefers-contrast: more)");

export function chosenTheme(): Theme {
  const stored = window.localStorage.getItem(storageKey);
  return themes.find((theme) => theme === stored) ?? "system";
}

export function chooseTheme(theme: Theme): void {
  window.localStorage.setItem(storageKey, theme);
  showTheme();
}

/** Call once before the first paint. */
export function applyTheme(): void {
  showTheme();
  prefersDark.addEventListener("change", showTheme);
  prefersContrast.addEventListener("change", showTheme);
}

function showTheme(): void {
  const theme = chosenTheme();
  const isDark = theme === "dark" || (theme === "system" && prefersDark.matches);
  const { classList } = document.documentElement;
  classList.toggle("pf-v6-theme-dark", isDark);
  classList.toggle("pf-v6-theme-high-contrast", prefersContrast.matches);
}
