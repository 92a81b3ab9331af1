/** Reads the fabric document and reloads the file after changes, so the controller needs no restart. */
import { readFile, stat } from "node:fs/promises";
import { parseFabricDocument } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { decodeText } from "@trunkline/model";
import { refuseLarge, unreadable } from "@trunkline/config";
import { adapterLimits } from "../limits.ts";

export function fabricFile(path: string): () => Promise<Fabric> {
  let known: { readonly version: string; readonly fabric: Fabric } | undefined;
  return async () => {
    const version = await versionOf(path);
    if (known?.version !== version) known = { version, fabric: parseFabricDocument(await textOf(path), path) };
    return known.fabric;
  };
}

const versionOf = async (path: string): Promise<string> =>
  await reading(path, async () => {
    const { mtimeMs, size, ino } = await stat(path);
    refuseLarge(size, adapterLimits.documentBytes);
    return `${mtimeMs} ${size} ${ino}`;
  });

const textOf = async (path: string): Promise<string> =>
  await reading(path, async () => decodeText(await readFile(path)));

async function reading<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw unreadable(path, "fabric.missing", cause);
  }
}
