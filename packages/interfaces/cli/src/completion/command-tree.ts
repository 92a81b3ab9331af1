/** Command tree for completion. For a release, tools/release/program.ts converts this tree to plain data. */
import { buildProgram } from "../program.ts";
import { nodeOf } from "./command-node.ts";

export const commandTree = nodeOf(await buildProgram());
