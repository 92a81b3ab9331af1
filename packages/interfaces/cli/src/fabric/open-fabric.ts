import { readTextFile } from "@trunkline/config";
import { nearestOf, parseFabricDocument } from "@trunkline/fabric";
import type { Fabric, NetworkGaps, PlannedMove } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { note } from "../output/print.ts";
import { adapterLimits } from "@trunkline/adapters";

export interface FabricOptions extends GlobalOptions {
  readonly file?: string;
  /** false uses the last regular reading of a controller. Default: reads the network. */
  readonly fresh?: boolean;
}

export const openFabric = async (options: FabricOptions): Promise<Fabric> => (await openWithGaps(options)).fabric;

export async function openWithGaps(
  options: FabricOptions,
  operation: "fabric.show" | "fabric.test" = "fabric.show",
): Promise<NetworkGaps & { readonly fabric: Fabric }> {
  if (options.file !== undefined) return { fabric: readFabricFile(options.file) };
  const answer = await withClient(options, { acts: false }, async ({ client }) => {
    const call = { signal: requestTimeout("long") };
    if (operation === "fabric.test") return await client.call(operation, {}, call);
    return await client.call(operation, { query: { fresh: options.fresh ?? true } }, call);
  });
  for (const { device, why } of answer.silent) note(`${device} could not be read: ${why}`);
  if (answer.documentProblem !== null) note(`the fabric document was ignored: ${answer.documentProblem}`);
  const unread = answer.silent.map(({ device }) => device);
  return { fabric: answer.fabric, matrix: answer.matrix, unread, isDocumentIgnored: answer.documentProblem !== null };
}

export function readFabricFile(path: string): Fabric {
  return parseFabricDocument(readText(path), path);
}

export function readText(path: string): string {
  return readTextFile(path, "fabric.missing", adapterLimits.documentBytes);
}

export function movesOf(text: string | undefined, fabric: Fabric): readonly PlannedMove[] {
  if (text === undefined) return [];
  const endpoints = new Set(fabric.endpoints.map((endpoint) => endpoint.name));
  const devices = new Set(fabric.devices.map((device) => device.name));
  return text.split(",").map((pair) => {
    const [endpoint = "", target = "", ...rest] = pair.split("=");
    if (endpoint === "" || target === "" || rest.length > 0)
      throw new TrunklineError("usage.invalid", `"${pair}" is not a migration`, {
        hint: "Write VM=HOST, and separate several migrations by commas.",
      });
    demandKnown("endpoint", endpoint, endpoints);
    demandKnown("device", target, devices);
    return { endpoint, target };
  });
}

export function demandKnown(what: string, name: string, names: ReadonlySet<string>): void {
  if (names.has(name)) return;
  if (names.size === 0)
    throw new TrunklineError("fabric.unknown", `the fabric has no ${what} ${name}: it has no ${what}s at all`, {
      hint: `Add them to the document, under ${what}s.`,
      details: { name },
    });
  const nearest = nearestOf(name, names);
  const some = [...names].sort().slice(0, namesShown);
  const rest = names.size > some.length ? `, and ${names.size - some.length} more` : "";
  throw new TrunklineError("fabric.unknown", `the fabric has no ${what} ${name}; it has ${some.join(", ")}${rest}`, {
    ...(nearest !== undefined && { hint: `Did you mean "${nearest}"?` }),
    details: { name },
  });
}

const namesShown = 20;
