/** Faults that meet the pause of a guest, while a command without a controller migrates it over ssh. */
import type { Lab } from "@trunkline/lab";
import type { Running } from "../split-brain/command.ts";
import { migrationPort } from "../transfer/topology.ts";

export interface Scene {
  readonly lab: Lab;
  readonly source: string;
  readonly target: string;
  readonly command: Running;
  /** Found during the copy, because a search takes longer than a last pass. */
  readonly pids: Readonly<Record<"qemu" | "libvirtd" | "guard" | "sender" | "receiver", readonly number[]>>;
}

type Repair = () => Promise<unknown>;

export interface PauseCase {
  readonly fault: string;
  /** `finish`: the target has the permit, and has begun to start the guest. */
  readonly moment: "copy" | "last pass" | "finish";
  readonly inject: (scene: Scene) => Repair | Promise<Repair>;
  readonly variant?: "relay" | "parallel" | "clear text" | "TLS" | "post-copy" | "disk";
  /** `guarded`, the default: the pause ends within 5 s. `completes`: the VM must arrive. `decided`: it runs once after the repair. */
  readonly promise?: "completes" | "decided";
}

export const linkBps = 250e6;

function signalAll(pids: readonly number[], kind: NodeJS.Signals): void {
  for (const pid of pids)
    try {
      process.kill(pid, kind);
    } catch {
      // The process has ended.
    }
}

const toProcess =
  (which: keyof Scene["pids"], kind: NodeJS.Signals): PauseCase["inject"] =>
  ({ pids }) => {
    signalAll(pids[which], kind);
    return async () => await Promise.resolve(signalAll(pids[which], "SIGCONT"));
  };

const toCommand =
  (kind: NodeJS.Signals): PauseCase["inject"] =>
  ({ command }) => {
    command.signal(kind);
    return async () => await Promise.resolve(command.signal("SIGCONT"));
  };

/** Takes the switch's ends down, so that the machine keeps its addresses and routes. */
async function unplug(lab: Lab, machine: string, ports: readonly string[]): Promise<Repair> {
  await Promise.all(ports.map(async (port) => await lab.linkDown("sw", `${machine}-${port}`)));
  return async () => await Promise.all(ports.map(async (port) => await lab.linkUp("sw", `${machine}-${port}`)));
}

const hangingQemu = {
  fault: "target's QEMU hangs",
  moment: "last pass",
  inject: toProcess("qemu", "SIGSTOP"),
} as const;
const hangingDaemon = {
  fault: "target's libvirtd hangs",
  moment: "copy",
  inject: toProcess("libvirtd", "SIGSTOP"),
} as const;
const stoppedCommand = { fault: "command stopped", moment: "copy", inject: toCommand("SIGSTOP") } as const;
const slowLink: PauseCase = {
  fault: "link slows to an eighth",
  moment: "last pass",
  promise: "completes",
  inject: async ({ lab, source }) => {
    // At a lower rate, the limiter would never send the large frames that it has already queued.
    await lab.limitLink(source, migrationPort, linkBps / 8);
    return async () => await lab.limitLink(source, migrationPort, linkBps);
  },
};

/** The cases with a local disk come last, because the VM keeps the disk. */
export const pauseCases: readonly PauseCase[] = [
  { fault: "command killed", moment: "copy", inject: toCommand("SIGKILL") },
  { fault: "command killed", moment: "last pass", inject: toCommand("SIGKILL") },
  { fault: "terminal closed", moment: "copy", inject: toCommand("SIGHUP") },
  { fault: "terminal closed", moment: "last pass", inject: toCommand("SIGHUP") },
  stoppedCommand,
  { fault: "command's link cut", moment: "copy", inject: async ({ lab }) => await unplug(lab, "adm", ["eno1"]) },
  hangingDaemon,
  hangingQemu,
  {
    fault: "target loses all cables",
    moment: "last pass",
    inject: async ({ lab, target }) => await unplug(lab, target, ["eno1", migrationPort, "eno3"]),
  },
  slowLink,
  { ...hangingQemu, moment: "finish", promise: "decided" },
  { fault: "command killed", moment: "finish", inject: toCommand("SIGKILL"), promise: "decided" },
  { fault: "guard killed", moment: "last pass", inject: toProcess("guard", "SIGKILL"), promise: "decided" },
  { fault: "guard stopped", moment: "last pass", inject: toProcess("guard", "SIGSTOP"), promise: "decided" },
  { fault: "relay's sender stopped", moment: "last pass", inject: toProcess("sender", "SIGSTOP") },
  { fault: "relay's receiver stopped", moment: "last pass", inject: toProcess("receiver", "SIGSTOP") },
  { fault: "relay's sender killed", moment: "last pass", inject: toProcess("sender", "SIGKILL") },
  { ...hangingQemu, variant: "relay" },
  { ...hangingQemu, variant: "parallel" },
  { ...hangingQemu, variant: "clear text" },
  { ...hangingQemu, variant: "TLS" },
  { ...hangingDaemon, variant: "post-copy" },
  { ...stoppedCommand, variant: "post-copy" },
  { ...hangingQemu, variant: "disk" },
  { ...stoppedCommand, variant: "disk" },
];

export const nameOf = ({ fault, moment, variant }: PauseCase): string =>
  `${fault}/${moment}${variant === undefined ? "" : `/${variant}`}`;
