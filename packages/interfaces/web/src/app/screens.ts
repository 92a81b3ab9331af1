import type { Screen, ScreenEntry } from "./screen.ts";

const entries = import.meta.glob<ScreenEntry>("../screens/*/screen.ts", { eager: true, import: "screen" });
const pages = import.meta.glob<Awaited<ReturnType<Screen["load"]>>>("../screens/*/page.tsx");

export const screens: readonly Screen[] = Object.entries(entries).flatMap(([file, entry]) => {
  const load = pages[file.replace("screen.ts", "page.tsx")];
  return load === undefined ? [] : [{ ...entry, load }];
});

export const navScreens: readonly Screen[] = screens
  .filter(({ nav }) => nav !== undefined)
  .toSorted((one, other) => (one.nav?.order ?? 0) - (other.nav?.order ?? 0));

/** Compiled once because lists call `hasScreen` for every link. */
const anyScreen = new RegExp(`^(?:${screens.map(({ path }) => path.replaceAll(/:\w+/g, "[^/]+")).join("|")})$`);

export const hasScreen = (address: string): boolean => anyScreen.test(address.split("?")[0] ?? address);
