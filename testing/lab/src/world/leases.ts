/**
 * A stand-in for sanlock and the watchdogs of all hosts, with sanlock's default timers. Its clock runs only in `advance`,
 * so that tests need not wait minutes for a lease. host/sanlock.sh answers on the hosts.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { LabError } from "../lab-error.ts";
import { writeAtomically } from "../power/controller-files.ts";
import type { LabPower } from "../power/lab-power.ts";
import type { LabPlan } from "../topology/lab-plan.ts";

const SCRIPT = fileURLToPath(new URL("../../host/sanlock.sh", import.meta.url));
const IO_TIMEOUT_S = 10;
const FAIL_S = 8 * IO_TIMEOUT_S;
const DEAD_S = FAIL_S + 60;

/**
 * `released`: somebody has marked the lease as unused. `duplicate-number`: the host has the number of the first host, so
 * it cannot take its lease.
 */
export type LeaseFault = "no-watchdog" | "released" | "no-storage" | "duplicate-number";

type Lease = {
  readonly host: string;
  readonly number: number;
  readonly faults: Set<LeaseFault>;
  generation: number;
  renewedS: number;
  isHeld: boolean;
};

export class LabLeases {
  /** Hosts whose watchdog has fired. They stay off, and need `bmc: true` for that. */
  readonly resets: string[] = [];
  readonly #folder: string;
  readonly #power: LabPower;
  readonly #leases: readonly Lease[];
  #nowS = 1_000;

  constructor({ folder, hosts }: LabPlan, power: LabPower) {
    this.#folder = join(folder, "leases");
    this.#power = power;
    const held = { generation: 1, renewedS: this.#nowS, isHeld: true };
    this.#leases = hosts.map(({ node }, at) => ({ host: node.name, number: at + 1, faults: new Set(), ...held }));
    rmSync(this.#folder, { recursive: true, force: true });
    for (const { host } of this.#leases) {
      mkdirSync(this.#file(host, "bin"), { recursive: true });
      for (const name of ["sanlock", "pidof"]) symlinkSync(SCRIPT, this.#file(host, `bin/${name}`));
      this.#write(host, "used", "1");
      this.#write(host, "etc/systemd/system/multi-user.target.wants/trunkline-lease.service", "");
      this.#write(host, "class/watchdog/watchdog0/timeout", "60");
      this.#write(host, "class/watchdog/watchdog0/identity", "i6300ESB timer");
    }
    this.#publish();
  }

  /** Returns the words that go between the shell of a host and a command that uses sanlock. */
  prefixOf(host: string): readonly string[] {
    return [SCRIPT, "enter", this.#file(this.#leaseOf(host).host, "")];
  }

  setFault(host: string, fault: LeaseFault, isOn: boolean): void {
    const lease = this.#leaseOf(host);
    if (isOn) lease.faults.add(fault);
    else lease.faults.delete(fault);
    if (fault === "released") this.#write(host, "used", isOn ? "0" : "1");
    if (fault === "duplicate-number") lease.isHeld = !isOn;
    this.#publish();
  }

  /** False if the lease is released, so that its end does not reset the host. */
  isUsed(host: string): boolean {
    return readFileSync(this.#file(host, "used"), "utf8").trim() === "1";
  }

  /** Lets the time of the leases pass: hosts renew or lose their leases, and watchdogs fire. */
  advance(seconds: number): void {
    this.#nowS += seconds;
    for (const lease of this.#leases) {
      const { host, faults } = lease;
      if (this.#power.hostPower(host) === "off" || this.resets.includes(host)) continue;
      const isAsked = existsSync(this.#file(host, "join"));
      rmSync(this.#file(host, "join"), { force: true });
      if (!faults.has("no-storage")) {
        if (isAsked && !lease.isHeld && !faults.has("duplicate-number")) {
          lease.generation += 1;
          lease.isHeld = true;
        }
        if (lease.isHeld) lease.renewedS = this.#nowS;
        continue;
      }
      const ageS = this.#nowS - lease.renewedS;
      if (!lease.isHeld || ageS < FAIL_S) continue;
      if (!this.isUsed(host)) lease.isHeld = false;
      else if (ageS >= DEAD_S && !faults.has("no-watchdog")) {
        this.resets.push(host);
        this.#power.switchPower(host, "cut");
      }
    }
    this.#publish();
  }

  #publish(): void {
    for (const lease of this.#leases) {
      const { host, faults, isHeld, generation, renewedS } = lease;
      const space = `trunkline:${faults.has("duplicate-number") ? 1 : lease.number}:/dev/lab/leases:0`;
      const hasWatchdog = !faults.has("no-watchdog");
      const daemon = block(`daemon ${host}`, {
        our_host_name: host,
        use_watchdog: Number(hasWatchdog),
        monotime: this.#nowS,
      });
      const own = block(`s ${space}`, {
        io_timeout: IO_TIMEOUT_S,
        host_generation: generation,
        external_used: "@USED@",
        renewal_last_success: renewedS,
      });
      // A host reads the other leases whenever it renews its own, which it always reports as LIVE.
      const seen = this.#leases.map((other) => ({ ...other, liveS: Math.min(other.renewedS, renewedS) }));
      const states = seen.map(({ number, generation: theirs, liveS }) => {
        const ageS = number === lease.number ? 0 : this.#nowS - liveS;
        return `h ${number} gen ${theirs} timestamp ${liveS} ${ageS > DEAD_S ? "DEAD" : ageS > FAIL_S ? "FAIL" : "LIVE"}`;
      });
      const details = seen.map(({ host: owner, number, liveS }) =>
        block(`${number} timestamp ${liveS}`, {
          last_check: renewedS,
          last_live: liveS,
          owner_id: number,
          owner_name: owner,
        }),
      );
      this.#write(host, "gets", isHeld ? [`s ${space} `, ...states].join("\n") : "");
      this.#write(host, "host_status", isHeld ? ["lockspace trunkline", ...details].join("\n") : "");
      this.#write(host, "status", isHeld ? `${daemon}\n${own}` : daemon);
      this.#write(host, "etc/trunkline/lease", `LOCKSPACE=${space}\nIO_TIMEOUT=${IO_TIMEOUT_S}`);
      this.#write(host, "class/watchdog/watchdog0/state", hasWatchdog ? "active" : "inactive");
    }
  }

  #leaseOf(host: string): Lease {
    const found = this.#leases.find((lease) => lease.host === host);
    if (found !== undefined) return found;
    throw new LabError("lab.not-found", `The lab has no host ${host}`, {
      hint: "Run `trunkline lab status` for its hosts.",
    });
  }

  #write(host: string, name: string, text: string): void {
    mkdirSync(dirname(this.#file(host, name)), { recursive: true });
    writeAtomically(this.#file(host, name), `${text}\n`);
  }

  #file(host: string, name: string): string {
    return join(this.#folder, host, name);
  }
}

const block = (title: string, fields: Readonly<Record<string, string | number>>): string =>
  [title, ...Object.entries(fields).map(([name, value]) => `    ${name}=${value}`)].join("\n");
