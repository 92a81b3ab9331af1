/** Parses a domain checkpoint (formatcheckpoint), the starting point of an incremental backup. */
import { parseXml } from "./document.ts";
import { find, textOf } from "./tree.ts";
import { present, required } from "./values.ts";

export interface CheckpointDescription {
  readonly name: string;
  readonly parent?: string;
}

export function parseCheckpoint(xml: string): CheckpointDescription {
  const checkpoint = parseXml(xml);
  return {
    name: required(textOf(find(checkpoint, "name")), "name of a <domaincheckpoint>"),
    ...present("parent", textOf(find(checkpoint, "parent", "name"))),
  };
}
