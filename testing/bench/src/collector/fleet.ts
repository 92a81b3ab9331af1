/**
 * Simulates many libvirt daemons on unix sockets, in a separate process so that their CPU time is not measured. Started
 * by `fleet-process.ts` with one `FleetOrder`; returns the socket paths and exits with its parent.
 */
import { createServer } from "node:net";
import { join } from "node:path";
import { answerCalls } from "@trunkline/libvirt";
import { messageOf } from "@trunkline/model";
import { simulatedHost } from "./simulated-host.ts";

export interface FleetOrder {
  readonly folder: string;
  readonly first: number;
  readonly hosts: number;
  readonly vmsPerHost: number;
}

export type FleetAnswer = { readonly paths: readonly string[] } | { readonly failure: string };

process.once("message", (order: FleetOrder) => {
  openAll(order).then(
    (paths) => process.send?.({ paths }),
    (error: unknown) => process.send?.({ failure: messageOf(error) }),
  );
});
process.once("disconnect", () => process.exit());

async function openAll({ folder, first, hosts, vmsPerHost }: FleetOrder): Promise<readonly string[]> {
  const paths = Array.from({ length: hosts }, (_, index) => join(folder, `${first + index}.sock`));
  await Promise.all(paths.map(async (path, index) => await listen(path, first + index, vmsPerHost)));
  return paths;
}

async function listen(path: string, host: number, vmsPerHost: number): Promise<void> {
  const answers = simulatedHost(host, vmsPerHost);
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    answerCalls(socket, answers);
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(path, resolve);
  });
}
