import { expect, it } from "vitest";
import { readConfig } from "@trunkline/config";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service, ServiceMetrics, scrape } from "./index.ts";
import { defaultMoveOptions } from "./moves/planned-verdict.ts";
import { plainHosts } from "./plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const vmName = 'web "1"';

it("a scrape names hosts, VMs, networks, links and problems, asks no host, and leaves out what is unknown", async () => {
  const clock = new VirtualClock();
  const vms = [
    { name: vmName, host: "h1", memoryMiB: 1_024, dirtyRateBps: 1e6, workingSetMiB: 1, nics: [{ vlans: [10] }] },
  ];
  const cluster = new SimulatedCluster({ hosts: plainHosts(hosts), ...oneSwitch(hosts, 1e9), vms, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const alarms = { ...readConfig().alarms, storageRatio: 0.9, senders: [] };
  const service = new Service({
    world,
    store,
    alarms,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 1,
    log: silentLog,
  });
  const metrics = new ServiceMetrics({ version: "0", ofProcess: false });
  const page = async (options = {}): Promise<string> =>
    await scrape(service, metrics, { at: clock.timestamp(), leads: true, namesVms: true, eventClients: 0, ...options });
  const pass = async (ms: number): Promise<void> => await clock.run(clock.sleep(ms, never));
  await clock.run(service.start());
  await pass(60_000);
  const { request } = await clock.run(
    service.moves.request({ ...defaultMoveOptions, vm: vmName, target: hostName("h2") }, "ann"),
  );
  await pass(60_000);

  // The clock stands still here, so a question to a host would never be answered.
  const text = await page();
  expect(text).toMatch(/^trunkline_vm_info\{vm="web \\"1\\"",uuid="[^"]+",host="h2",power="running"\} 1$/m);
  expect(text).toMatch(/^trunkline_host_memory_bytes\{host="h2"\} \d+$/m);
  expect(text).toMatch(/^trunkline_network_state\{network="br0 \(VLAN 10\)",manager="",host="h1",state="ok"\} 1$/m);
  const sentBytes = (await service.moves.find(request.id)).report?.measured?.bytesSent;
  expect(text).toContain(`migrated_bytes_total{link="h1/up0--s1/to-h1",from="h1",to="s1"} ${sentBytes}\n`);
  expect(text).toMatch(/^trunkline_link_peak_bytes_per_second\{.*from="h1",to="s1"\} \d{8,9}\b/m);
  expect(text).toMatch(/^trunkline_problems_by_severity\{severity="critical"\} 0$/m);
  expect(await page({ namesVms: false })).not.toContain("web ");
  expect(await page({ leads: false })).not.toContain('"h1"');

  cluster.hangDaemon("h2");
  await pass(120_000);
  const silent = await page();
  expect(silent).toMatch(/^trunkline_problems\{kind="host-silent",severity="\w+",host="h2"/m);
  expect(silent).toMatch(/^trunkline_host_state\{host="h2",state="unreachable"\} 1$/m);
  expect(silent).not.toMatch(/^trunkline_(vm_cpu_used_ratio|host_memory_bytes\{host="h2")/m);
  await clock.run(service.stop(AbortSignal.abort()));
  await store.close();
});
