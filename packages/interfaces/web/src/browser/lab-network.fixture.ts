/** Runs the browser in the network of a lab's administrator, and brings management controllers there. */
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import type { Browser } from "playwright-core";
import { onTestFinished } from "vitest";

export interface RedfishLogin {
  readonly address: string;
  readonly user: string;
  readonly password: string;
}

/** @param folder receives scripts. */
export function administratorsNetwork(lab: string, folder: string) {
  const inNetworkOf = (machine: string): string => `ip netns exec tl-${lab}-${machine}`;
  let lastPort = 8_442;

  function file(name: string, text: string): string {
    writeFileSync(join(folder, name), text, { mode: 0o700 });
    return join(folder, name);
  }

  function runsDuringTest(command: string): void {
    const child = spawn("sh", ["-c", `exec ${inNetworkOf("adm")} ${command}`], { stdio: "ignore" });
    onTestFinished(() => void child.kill());
  }

  /** Offers the Redfish service of the host, which has a network of its own, on a local port. */
  function offerRedfish(host: string): RedfishLogin {
    lastPort += 1;
    const relay = `import { spawn } from "node:child_process";
import { createServer } from "node:net";
createServer((socket) => {
  const relay = spawn("sh", ["-c", "exec ${inNetworkOf(`${host}-bmc`)} busybox nc 127.0.0.1 443"]);
  for (const stream of [socket, relay.stdin]) stream.on("error", () => undefined);
  socket.pipe(relay.stdin);
  relay.stdout.pipe(socket);
  socket.once("close", () => relay.kill());
}).listen(${lastPort}, "127.0.0.1");`;
    runsDuringTest(`${process.execPath} ${file(`relay-${host}.mjs`, relay)}`);
    const controller = join(process.env["TRUNKLINE_LAB_ROOT"] ?? "/var/lib/trunkline/lab", lab, `${host}-bmc`);
    const password = readFileSync(join(controller, "password"), "utf8").trim();
    return { address: `127.0.0.1:${lastPort}`, user: "trunkline", password };
  }

  const launch = async (browser: string | undefined): Promise<Browser> =>
    await chromium.launch({
      executablePath: file("chromium", `#!/bin/sh\nexec ${inNetworkOf("adm")} ${browser} "$@"\n`),
    });

  return { file, runsDuringTest, offerRedfish, launch };
}
