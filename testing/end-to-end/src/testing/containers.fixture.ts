/** A lab of containers with a running controller. All commands run on `adm`, which logs in to the hosts as `admin`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openContainerLab } from "@trunkline/lab";
import type { ContainerLab } from "@trunkline/lab";
import type { HostObservation, UpdatePhase, UpdateRun } from "@trunkline/model";
import { vi } from "vitest";
import { RunningCommand } from "./command.fixture.ts";
import type { Ended } from "./command.fixture.ts";

/** Includes the first build of the root folder on a busy machine. */
export const containerTestMs = 1_500_000;

const port = 7_480;

export const longPoll = { timeout: containerTestMs, interval: 1_000 } as const;

export async function containersUp(name: string, topology: string): Promise<ContainerLab> {
  await labUp({ name, topology });
  const lab = openContainerLab(name);
  if (lab === undefined) throw new Error(`${topology} has no containers`);
  return lab;
}

export class Containers {
  readonly #name: string;
  readonly #folder = mkdtempSync(join(tmpdir(), "tl-containers-"));
  #lab: ContainerLab | undefined;
  #service: RunningCommand | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  get lab(): ContainerLab {
    if (this.#lab === undefined) throw new Error("the lab is not up");
    return this.#lab;
  }

  /** @param updates the section `updates` of the configuration. */
  async up(updates: object = {}): Promise<void> {
    this.#lab = await containersUp(this.#name, "container-hosts");
    writeFileSync(join(this.#folder, "trunkline.yaml"), JSON.stringify({ updates, observe: { questionMs: 60_000 } }));
    await this.succeeds("host", "add", "admin@ct1", "admin@ct2");
    await this.start();
  }

  async start(): Promise<void> {
    this.#service = this.#run(["serve", "--port", String(port), "--config", join(this.#folder, "trunkline.yaml")], 0);
    const ended = this.#service.ended.then(({ stderr }) => {
      throw new Error(`the controller has ended:\n${stderr}`);
    });
    await Promise.race([ended, vi.waitFor(async () => await this.#get("/ready"), longPoll)]);
  }

  async kill(): Promise<void> {
    await this.#service?.killed();
  }

  async down(): Promise<void> {
    await this.kill();
    await labDown({ name: this.#name });
    rmSync(this.#folder, { recursive: true, force: true });
  }

  command(...words: readonly string[]): RunningCommand {
    return this.#run(words, containerTestMs);
  }

  async succeeds(...words: readonly string[]): Promise<Ended> {
    const ended = await this.command(...words).ended;
    if (ended.exitCode !== 0) throw new Error(`${words.join(" ")} failed:\n${ended.stdout}${ended.stderr}`);
    return ended;
  }

  async newestRun(): Promise<UpdateRun | undefined> {
    return (JSON.parse(await this.#get("/api/v1/updates?limit=1")) as { items: readonly UpdateRun[] }).items[0];
  }

  /** Waits until the first host of the run is in this phase or has been in it, or the run has ended. */
  async reaches(phase: UpdatePhase): Promise<void> {
    const isReached = async (): Promise<boolean> => {
      const run = await this.newestRun();
      const host = run?.hosts[0];
      return run?.state !== "running" || host?.phase === phase || host?.tookMs[phase] !== undefined;
    };
    await vi.waitUntil(isReached, longPoll);
  }

  /** True if all hosts answer and accept VMs. */
  async areReady(): Promise<boolean> {
    const { items } = JSON.parse(await this.#get("/api/v1/hosts")) as { items: readonly HostObservation[] };
    return items.every(({ reach, holds = [] }) => reach.kind === "up" && holds.length === 0);
  }

  /** Starts an apt-get that holds the lock of dpkg, as one does while it waits for the answer to its question. */
  async holdLock(host: string): Promise<void> {
    await this.lab.on(host, "systemd-run --unit other-apt sh -c 'sleep infinity | apt-get remove nftables'");
    await vi.waitFor(async () => await this.lab.on(host, "journalctl -u other-apt | grep 'will be REMOVED'"), longPoll);
  }

  async releaseLock(host: string): Promise<void> {
    await this.lab.on(host, "systemctl stop other-apt");
  }

  async rest(): Promise<UpdateRun | undefined> {
    return await vi.waitFor(async () => {
      const run = await this.newestRun();
      if (run?.state === "running") throw new Error(`the run has not ended: ${JSON.stringify(run.hosts)}`);
      return run;
    }, longPoll);
  }

  async vmsOn(host: string): Promise<string> {
    return await this.lab.on(host, "virsh list --name");
  }

  async bootIdOf(host: string): Promise<string> {
    return await this.lab.on(host, "cat /proc/sys/kernel/random/boot_id");
  }

  async versionOn(host: string, name = "site-agent"): Promise<string> {
    return await this.lab.on(host, `dpkg-query -W -f '\${db:Status-Abbrev}\${Version}' ${name}`);
  }

  #run(words: readonly string[], timeoutMs: number): RunningCommand {
    const line = [...words, "--state", join(this.#folder, "state")];
    return new RunningCommand(line, {}, this.lab.machineCommand("adm"), timeoutMs);
  }

  /** The controller listens in the namespace of `adm`. A request is much faster than a command. */
  async #get(path: string): Promise<string> {
    const header = `Authorization: Bearer $(cat ${this.#folder}/state/local-token)`;
    return await this.lab.on("adm", `busybox wget -qO- --header "${header}" 'http://127.0.0.1:${port}${path}'`);
  }
}
