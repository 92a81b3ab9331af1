/** The real shell script finds the clients of real servers, on a host and a client that are network namespaces. */
import { execFileSync, spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { known } from "@trunkline/migration";
import { whatHostServes } from "@trunkline/scheduler";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { servicesCommand, servicesIn } from "./services.ts";

const [host, client] = [`tl-serves${process.pid}`, `tl-client${process.pid}`];
const ip = (words: string): unknown => execFileSync("ip", words.split(" "));
const running: ChildProcess[] = [];

/** Runs the code in a namespace until the test ends, and waits for its call of `ready`. */
async function start(namespace: string, title: string, code: string): Promise<void> {
  const script = `process.title = "${title}"; const ready = () => console.log(); ${code}`;
  const child = spawn("ip", ["netns", "exec", namespace, process.execPath, "-e", script]);
  running.push(child);
  await once(child.stdout, "data");
}

const listen = async (namespace: string, title: string, address: string, ...ports: readonly number[]) =>
  await start(
    namespace,
    title,
    `Promise.all([${ports.join()}].map((port) => events.once(net.createServer().listen(port, "${address}"), "listening"))).then(ready)`,
  );
const connect = async (namespace: string, address: string, ...ports: readonly number[]) =>
  await start(
    namespace,
    "client",
    `Promise.all([${ports.join()}].map((port) => events.once(net.connect(port, "${address}"), "connect"))).then(ready)`,
  );

async function served(harmlessServices: readonly string[] = [], prefix: readonly string[] = []): Promise<unknown> {
  const shell = commandShell("h1", ["ip", "netns", "exec", host, "env", "-u", "SSH_CONNECTION", ...prefix]);
  const result = await shell.run(servicesCommand, { timeoutMs: 120_000, signal: new AbortController().signal });
  const answers = servicesIn(result);
  if (!answers.known) throw new Error(answers.why);
  // Without root, the shell also sees the processes of other namespaces.
  const rest = { processes: [], targets: [], gatewayAddresses: [], vms: [], managedSystems: [], harmlessServices };
  const services = whatHostServes(known({ ...answers.value, ...rest, isController: false }));
  return services.kind === "serves" ? services.what : services.kind;
}

describe.skipIf(process.getuid?.() !== 0)("a host with TCP connections", () => {
  beforeAll(() => {
    for (const name of [host, client]) ip(`netns add ${name}`);
    ip(`-n ${host} link add eth0 type veth peer name eth0 netns ${client}`);
    for (const [at, name] of [host, client].entries()) {
      ip(`-n ${name} address add 192.0.2.${at + 1}/24 dev eth0`);
      ip(`-n ${name} address add 2001:db8::${at + 1}/64 dev eth0 nodad`);
      for (const device of ["lo", "eth0"]) ip(`-n ${name} link set ${device} up`);
    }
  });
  afterEach(async () => {
    for (const child of running.splice(0).toReversed()) if (child.kill()) await once(child, "exit");
  });
  afterAll(() => {
    for (const name of [host, client]) ip(`netns delete ${name}`);
  });

  it("serves nothing with idle servers, local clients, its own connections, ssh, libvirt and monitoring", async () => {
    const usual = [22, 16_509, 16_514, 49_153, 5_901, 9_100, 10_050];
    await listen(host, "anything", "::", 7_000, 7_001, ...usual);
    await listen(host, "ipmi_exporter", "0.0.0.0", 9_290);
    await connect(client, "192.0.2.1", 9_290, ...usual);
    for (const address of ["127.0.0.1", "::1", "192.0.2.1"]) await connect(host, address, 7_001);
    await listen(client, "storage", "::", 3_260, 7_000);
    await connect(host, "192.0.2.2", 3_260, 7_000);
    expect(await served()).toBe("nothing");
  });

  it("names an unknown service and its clients, unless the setting lists it", async () => {
    await listen(host, "licensed", "::", 7_000);
    for (const address of ["192.0.2.1", "2001:db8::1"]) await connect(client, address, 7_000);
    expect(await served()).toEqual(["the service on TCP port 7000 (licensed; used by 192.0.2.2, 2001:db8::2)"]);
    for (const entry of ["7000", "6990-7010", "licensed", "lic*"]) expect(await served([entry])).toBe("nothing");
    expect(await served(["700", "7001-7010", "lic"])).toHaveLength(1);
    expect(await served([], ["SSH_CONNECTION=192.0.2.2 40000 192.0.2.1 7000"])).toBe("nothing");
    const withoutRoot = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"];
    expect(await served([], withoutRoot)).toEqual(["the service on TCP port 7000 (used by 192.0.2.2, 2001:db8::2)"]);
  });

  it("finds the client of a server that has stopped listening", async () => {
    await start(
      host,
      "single",
      "const server = net.createServer(() => server.close()).listen(7002, ready); setTimeout(ready, 9e5)",
    );
    await connect(client, "192.0.2.1", 7_002);
    await expect
      .poll(async () => await served(), { timeout: 120_000 })
      .toEqual(["the service on TCP port 7002 (used by 192.0.2.2)"]);
  });

  it("does not serve its NFS server, which calls it back", async () => {
    await listen(host, "rpc.statd", "0.0.0.0", 40_001);
    await connect(client, "192.0.2.1", 40_001);
    expect(await served()).toHaveLength(1);
    await listen(client, "nas", "::", 2_049);
    await connect(host, "192.0.2.2", 2_049);
    expect(await served()).toBe("nothing");
  });
});
