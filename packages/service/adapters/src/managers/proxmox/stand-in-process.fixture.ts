/**
 * Runs the stand-in for Proxmox VE as a program, for tests of other packages and in other network namespaces.
 *
 * The argument is a `ProcessSpec` as JSON; without an argument, the first line of the input is. The first line of the
 * output has the address and the tokens. Each further line of the input is a request, and gets one line with the VMs'
 * nodes and the number of migrations as its answer: `state`, `migrate VMID NODE` (as another user), `stop` and `start`
 * (the API of all nodes).
 */
import { execFile } from "node:child_process";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { startProxmox, tokens } from "./stand-in.fixture.ts";
import type { StandInSpec } from "./stand-in.fixture.ts";

interface ProcessSpec extends StandInSpec {
  /** A shell script that really migrates. Its arguments are the VM's name, the source and the target. */
  readonly script?: string;
  /** See `StandInCluster.settings`. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

const input = createInterface(process.stdin)[Symbol.asyncIterator]();
const {
  script,
  settings = {},
  ...spec
} = JSON.parse(process.argv[2] ?? String((await input.next()).value)) as ProcessSpec;
await using pve = await startProxmox(spec);
for (const [path, data] of Object.entries(settings)) pve.cluster.settings.set(path, data);
if (script !== undefined)
  pve.cluster.carryOut = async ({ vm, source, target, signal }) => {
    await promisify(execFile)("sh", ["-ec", script, "migrate", vm.name, source, target], { signal });
    return "moved";
  };
const print = (value: unknown): void => void process.stdout.write(`${JSON.stringify(value)}\n`);
print({ ...pve.access, tokens });
for await (const line of input) {
  const [request, vmid, target = ""] = line.split(" ");
  if (request === "migrate") await pve.cluster.migrate(Number(vmid), target);
  if (request === "stop" || request === "start")
    for (const { name } of pve.cluster.nodes) await pve.setListening(name, request === "start");
  const nodes = Object.fromEntries(pve.cluster.vms.map(({ name, node }) => [name, node]));
  print({ nodes, migrations: pve.cluster.migrationCount });
}
