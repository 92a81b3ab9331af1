/** Gives daemons of a node a private /run folder, for nodes without their own operating system. */
import { join } from "node:path";
import type { NodePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "./namespaces.ts";

export const runFolder = ({ folder }: NodePlan): string => join(folder, "run");

export function withOwnRun(node: NodePlan, command: readonly string[]): readonly string[] {
  const script = 'mount --make-rprivate / && mount --bind "$0" /run && exec "$@"';
  return inNamespace(node.namespace, ["unshare", "--mount", "sh", "-c", script, runFolder(node), ...command]);
}
