/** Measures the JavaScript files that index.html loads for every visitor. */
import { readFileSync, statSync } from "node:fs";

/**
 * @param folder the built pages, with a compressed copy of each script
 * @returns compressed size in bytes
 */
export function firstScriptBytes(folder: URL): number {
  const page = readFileSync(new URL("index.html", folder), "utf8");
  return scriptsOf(page).reduce((sum, path) => sum + statSync(new URL(`.${path}.gz`, folder)).size, 0);
}

/** Includes preloaded modules. */
export const scriptsOf = (page: string): readonly string[] => [
  ...new Set([...page.matchAll(/(?:src|href)="(\/[^"]+\.js)"/g)].map(([, path = ""]) => path)),
];
