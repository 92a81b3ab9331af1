/** Finds the pages of the manual. A page's topic is its file name, which is unique across the folders of docs/. */
import { readdirSync } from "node:fs";

const pagesFolder = new URL("../../../../docs/", import.meta.url);

/** Topics of earlier releases, and the pages that have their content. */
export const topicAliases: ReadonlyMap<string, string> = new Map([
  ["figures", "measurements"],
  ["guide", "first-migration"],
  ["moves", "migrate"],
  ["silence", "client-outage"],
]);

/** Returns the file of each topic, sorted by topic. */
export function pageFiles(): ReadonlyMap<string, URL> {
  const pages = readdirSync(pagesFolder, { recursive: true, encoding: "utf8" }).flatMap((path) => {
    const topic = /([\w-]+)\.md$/.exec(path)?.[1];
    return topic === undefined ? [] : [[topic, new URL(path, pagesFolder)] as const];
  });
  return new Map(pages.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export const pageNames = (): readonly string[] => [...pageFiles().keys()];
