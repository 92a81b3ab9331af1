/** Finds the pages of the manual. A page's topic is its file name, which is unique across the folders of docs/. */
import { readFileSync, readdirSync } from "node:fs";

const pagesFolder = new URL("../../../../docs/", import.meta.url);

/** Returns further names of pages, such as the topics of earlier releases, with the topic of each. */
export function topicAliases(): ReadonlyMap<string, string> {
  const aliases = JSON.parse(readFileSync(new URL("aliases.json", pagesFolder), "utf8")) as Record<string, string>;
  return new Map(Object.entries(aliases));
}

/** Returns the file of each topic, sorted by topic. */
export function pageFiles(): ReadonlyMap<string, URL> {
  const pages = readdirSync(pagesFolder, { recursive: true, encoding: "utf8" }).flatMap((path) => {
    const topic = /([\w-]+)\.md$/.exec(path)?.[1];
    return topic === undefined ? [] : [[topic, new URL(path, pagesFolder)] as const];
  });
  return new Map(pages.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export const pageNames = (): readonly string[] => [...pageFiles().keys()];
