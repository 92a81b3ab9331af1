/**
 * Runs the HSRP state machine with real sockets and timers. One socket per version receives all multicast messages.
 * Each group sends from its own address.
 *
 * The active router must send from the virtual MAC (RFC 2281, 5.3), the others from their own MAC. The kernel uses the
 * MAC of the outgoing interface, so the active router sends through a macvlan with the virtual MAC. The macvlan is in
 * bridge mode, because other modes drop frames with their own MAC as source. Two active routers would not detect each
 * other after a network split ends.
 */
import { createSocket } from "node:dgram";
import type { RemoteInfo, Socket } from "node:dgram";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { run, runUnchecked } from "../process/run.ts";
import { isInSubnet } from "../topology/ipv4.ts";
import type { GroupConfiguration, SpeakerConfiguration } from "./configuration.ts";
import { readHello, MULTICAST, writeHello } from "./messages.ts";
import { dueMs, initialGroup, step } from "./state-machine.ts";
import type { Effect, Event, Group } from "./state-machine.ts";

/** RFC 2281, 5. */
const PORT = 1985;

export async function speak(configuration: SpeakerConfiguration, signal: AbortSignal): Promise<void> {
  const { groups, readyFile } = configuration;
  const receivers: Socket[] = [];
  const speakers: GroupSpeaker[] = [];
  for (const version of [1, 2] as const) {
    const own = groups.filter((group) => group.version === version);
    if (own.length === 0) continue;
    const receiver = createSocket({ type: "udp4", reuseAddr: true });
    const versionSpeakers = await Promise.all(own.map((group) => GroupSpeaker.open(group, receiver)));
    receiver.on("message", (bytes, from) => {
      for (const speaker of versionSpeakers) speaker.hear(bytes, from);
    });
    const { routers } = MULTICAST[version];
    receiver.bind(PORT, routers);
    await once(receiver, "listening");
    for (const { ownAddress } of own) receiver.addMembership(routers, ownAddress);
    receivers.push(receiver);
    speakers.push(...versionSpeakers);
  }
  for (const speaker of speakers) speaker.handle({ kind: "start" });
  writeFileSync(readyFile, String(process.pid));
  console.log(`listening for ${groups.length} groups`);
  if (!signal.aborted) await once(signal, "abort");
  await Promise.all(speakers.map((speaker) => speaker.close()));
  for (const receiver of receivers) receiver.close();
}

class GroupSpeaker {
  readonly #configuration: GroupConfiguration;
  readonly #identifier: string;
  readonly #routers: string;
  readonly #receiver: Socket;
  readonly #socket: Socket;
  #group: Group = initialGroup;
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  private constructor(configuration: GroupConfiguration, receiver: Socket, socket: Socket) {
    this.#configuration = configuration;
    this.#identifier = readFileSync(`/sys/class/net/${configuration.device}/address`, "utf8").trim();
    this.#routers = MULTICAST[configuration.version].routers;
    this.#receiver = receiver;
    this.#socket = socket;
  }

  static async open(configuration: GroupConfiguration, receiver: Socket): Promise<GroupSpeaker> {
    await removeInterface(configuration);
    const socket = createSocket({ type: "udp4", reuseAddr: true });
    socket.bind(PORT, configuration.ownAddress);
    await once(socket, "listening");
    socket.setMulticastTTL(MULTICAST[configuration.version].ttl);
    socket.setMulticastLoopback(false);
    socket.setMulticastInterface(configuration.ownAddress);
    return new GroupSpeaker(configuration, receiver, socket);
  }

  hear(bytes: Uint8Array, from: RemoteInfo): void {
    const { group, ownAddress, subnet, virtualAddress } = this.#configuration;
    if (from.address === ownAddress || !isInSubnet(from.address, subnet)) return;
    const hello = readHello(this.#configuration, bytes);
    if (hello === undefined || hello.group !== group) return;
    if (hello.virtualAddress !== virtualAddress || !hello.isTrusted) {
      const what = hello.virtualAddress === virtualAddress ? "password" : `address, ${hello.virtualAddress}`;
      console.log(`group ${group}: ${from.address} uses a different ${what}`);
      return;
    }
    this.handle({ kind: "heard", heard: { ...hello, sender: from.address } });
  }

  handle(event: Event): void {
    const before = this.#group.state;
    const { group, effects } = step(this.#configuration, this.#group, event, performance.now());
    this.#group = group;
    if (group.state !== before) console.log(`group ${this.#configuration.group}: ${before} -> ${group.state}`);
    for (const effect of effects) this.#enqueue(effect, group, before);
    clearTimeout(this.#timer);
    const due = dueMs(group);
    if (due === undefined) return;
    this.#timer = setTimeout(() => this.handle({ kind: "time" }), Math.max(0, due - performance.now()));
  }

  async close(): Promise<void> {
    this.handle({ kind: "stop" });
    await this.#work;
    this.#socket.close();
  }

  /** A resignation contains the state before the step, because only an active router resigns. */
  #enqueue(effect: Effect, group: Group, before: Group["state"]): void {
    const state = effect.kind === "send" && effect.message === "resign" ? before : group.state;
    this.#work = this.#work
      .then(() => this.#carryOut(effect, state))
      .catch((error: unknown) => console.log(`group ${this.#configuration.group}: ${String(error)}`));
  }

  async #carryOut(effect: Effect, state: Group["state"]): Promise<void> {
    const { virtualAddress, ownAddress } = this.#configuration;
    switch (effect.kind) {
      case "send": {
        const datagram = writeHello(this.#configuration, effect.message, state, this.#identifier);
        await new Promise<void>((resolve, reject) => {
          this.#socket.send(datagram, PORT, this.#routers, (error) => (error ? reject(error) : resolve()));
        });
        return;
      }
      case "take-over":
        await addInterface(this.#configuration);
        // Send and receive multicast through the interface with the virtual MAC.
        this.#socket.setMulticastInterface(virtualAddress);
        this.#receiver.addMembership(this.#routers, virtualAddress);
        return;
      case "step-back":
        this.#socket.setMulticastInterface(ownAddress);
        await removeInterface(this.#configuration);
    }
  }
}

async function addInterface({ device, virtualDevice, virtualMac, virtualAddress }: GroupConfiguration): Promise<void> {
  const macvlan = ["address", virtualMac, "type", "macvlan", "mode", "bridge"];
  await run(["ip", "link", "add", virtualDevice, "link", device, ...macvlan]);
  writeFileSync(`/proc/sys/net/ipv4/conf/${virtualDevice}/arp_notify`, "1");
  const lines = [`address add ${virtualAddress}/32 dev ${virtualDevice}`, `link set ${virtualDevice} up`];
  await run(["ip", "-batch", "-"], { input: `${lines.join("\n")}\n` });
}

async function removeInterface({ virtualDevice }: GroupConfiguration): Promise<void> {
  await runUnchecked(["ip", "link", "delete", "dev", virtualDevice]);
}
