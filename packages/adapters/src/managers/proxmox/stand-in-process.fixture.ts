/**
 * Runs the stand-in for Proxmox VE as a program, for tests of other packages and in other network namespaces.
 *
 * The argument is a `StandInSpec` as JSON. The first line of the output has the address and the tokens. Each line of
 * the input is a request, and gets one line with the VMs' nodes and the number of migrations as its answer:
 * `state`, `migrate VMID NODE` (as another user), `stop` and `start` (the API of all nodes).
 */
import { createInterface } from "node:readline";
import { startProxmox, tokens } from "./stand-in.fixture.ts";
import type { StandInSpec } from "./stand-in.fixture.ts";

await using pve = await startProxmox(JSON.parse(process.argv[2] ?? "") as StandInSpec);
const print = (value: unknown): void => void process.stdout.write(`${JSON.stringify(value)}\n`);
print({ ...pve.access, tokens });
for await (const line of createInterface(process.stdin)) {
  const [request, vmid, target = ""] = line.split(" ");
  if (request === "migrate") await pve.cluster.migrate(Number(vmid), target);
  if (request === "stop" || request === "start")
    for (const { name } of pve.cluster.nodes) await pve.setListening(name, request === "start");
  const nodes = Object.fromEntries(pve.cluster.vms.map(({ name, node }) => [name, node]));
  print({ nodes, migrations: pve.cluster.migrationCount });
}
