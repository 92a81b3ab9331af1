/**
 * Runs the GLBP state machine (member.ts) with real frames and timers. The speaker builds all frames itself: hellos
 * have the virtual MAC of each forwarder as source, so that switches learn its port, and ARP replies contain the MAC of
 * another member.
 *
 * Each forwarder has an interface with its virtual MAC and no address, so the kernel routes packets but answers no ARP
 * requests. The group's address is on the loopback interface of the active virtual gateway.
 */
import { once } from "node:events";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import {
  decodeFrame,
  encodeArpReply,
  encodeGlbpFrame,
  layerOf,
  virtualMacOf,
  virtualMacText,
} from "@trunkline/packets";
import type { Arp, Frame, Glbp, GlbpSettings } from "@trunkline/packets";
import { spawn } from "node:child_process";
import type { ChildProcessByStdio } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { GLBP_CLIENTS_MAX } from "../limits.ts";
import { run, runUnchecked } from "../process/run.ts";
import { recordSchema } from "./configuration.ts";
import type { GlbpRecord, GroupConfiguration, SpeakerConfiguration } from "./configuration.ts";
import { FORWARDERS_MAX, priorityOf } from "./forwarders.ts";
import type { Speaker } from "./forwarders.ts";
import { answer, dueMs, forwardedBy, initialMember, isAsking, REQUEST, step } from "./member.ts";
import type { Member, MemberEffect, MemberEvent, MemberSettings } from "./member.ts";

/** Sends and receives Ethernet frames through host/frames.c. */
const LENGTH_BYTES = 2;

class FrameChannel {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  #rest = Buffer.alloc(0);
  #isClosing = false;

  private constructor(child: ChildProcessByStdio<Writable, Readable, null>) {
    this.#child = child;
  }

  static async open(program: string, device: string, hear: (frame: Uint8Array) => void): Promise<FrameChannel> {
    const child = spawn(program, [device], { stdio: ["pipe", "pipe", "inherit"] });
    await once(child, "spawn");
    const channel = new FrameChannel(child);
    child.stdout.on("data", (bytes: Buffer) => channel.#take(bytes, hear));
    child.stdin.on("error", (error) => console.log(`${device}: ${error.message}`));
    child.once("exit", (code) => {
      // A member that receives no frames would wrongly become the gateway.
      if (!channel.#isClosing) throw new Error(`the frames of ${device} ended with code ${code}`);
    });
    return channel;
  }

  send(frame: Uint8Array): void {
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt16BE(frame.length);
    this.#child.stdin.write(Buffer.concat([length, frame]));
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    if (this.#child.exitCode !== null) return;
    this.#child.stdin.end();
    await once(this.#child, "exit");
  }

  #take(bytes: Buffer, hear: (frame: Uint8Array) => void): void {
    this.#rest = Buffer.concat([this.#rest, bytes]);
    while (this.#rest.length >= LENGTH_BYTES) {
      const end = LENGTH_BYTES + this.#rest.readUInt16BE();
      if (this.#rest.length < end) return;
      hear(this.#rest.subarray(LENGTH_BYTES, end));
      this.#rest = this.#rest.subarray(end);
    }
  }
}

const NO_MAC = "00:00:00:00:00:00";
/** Sender address of probes for duplicate addresses (RFC 5227, 2.1.1). */
const NO_ADDRESS = "0.0.0.0";

export async function speak(configuration: SpeakerConfiguration, signal: AbortSignal): Promise<void> {
  const { groups, framesProgram, recordFile, readyFile } = configuration;
  const speakers: GroupSpeaker[] = [];
  const before = existsSync(recordFile) ? recordSchema.parse(JSON.parse(readFileSync(recordFile, "utf8"))) : {};
  const record = (): void => {
    const known: GlbpRecord = Object.fromEntries(speakers.map((speaker) => [speaker.gateway, speaker.record()]));
    writeFileSync(`${recordFile}.new`, JSON.stringify(known));
    renameSync(`${recordFile}.new`, recordFile);
  };
  for (const group of groups)
    speakers.push(await GroupSpeaker.open(group, framesProgram, before[group.gateway], record));
  for (const speaker of speakers) speaker.handle({ kind: "start" });
  writeFileSync(readyFile, String(process.pid));
  console.log(`listening for ${groups.length} groups`);
  if (!signal.aborted) await once(signal, "abort");
  await Promise.all(speakers.map((speaker) => speaker.close()));
}

class GroupSpeaker {
  readonly #group: GroupConfiguration;
  readonly #settings: MemberSettings;
  readonly #changed: () => void;
  readonly #clients = new Map<string, { readonly forwarder: number; readonly atMs: number }>();
  #channel: FrameChannel | undefined;
  #member: Member = initialMember;
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  private constructor(group: GroupConfiguration, changed: () => void) {
    this.#group = group;
    const ownMac = readFileSync(`/sys/class/net/${group.device}/address`, "utf8").trim();
    this.#settings = { ...group, ownMac };
    this.#changed = changed;
  }

  static async open(
    group: GroupConfiguration,
    program: string,
    before: GlbpRecord[string] | undefined,
    changed: () => void,
  ): Promise<GroupSpeaker> {
    const speaker = new GroupSpeaker(group, changed);
    // Hosts keep their forwarders after a restart of the speaker.
    for (const { address, ...client } of before?.clients ?? []) speaker.#clients.set(address, client);
    for (let forwarder = 1; forwarder <= FORWARDERS_MAX; forwarder += 1) await speaker.#stopForwarding(forwarder);
    await speaker.#releaseAddress();
    speaker.#channel = await FrameChannel.open(program, group.device, (frame) => speaker.#receive(decodeFrame(frame)));
    return speaker;
  }

  get gateway(): string {
    return this.#group.gateway;
  }

  record(): GlbpRecord[string] {
    const clients = [...this.#clients].map(([address, client]) => ({ address, ...client }));
    return { state: this.#member.gateway.state, clients };
  }

  handle(event: MemberEvent): void {
    const before = this.#member;
    const { member, effects } = step(this.#settings, before, event, performance.now());
    this.#member = member;
    if (member.gateway.state !== before.gateway.state) {
      console.log(`${this.gateway}: gateway ${before.gateway.state} -> ${member.gateway.state}`);
      this.#changed();
    }
    for (const effect of effects) this.#enqueue(effect);
    clearTimeout(this.#timer);
    if (member.gateway.state === "initial") return;
    const wait = Math.max(0, dueMs(this.#settings, member) - performance.now());
    this.#timer = setTimeout(() => this.handle({ kind: "time" }), wait);
  }

  async close(): Promise<void> {
    this.handle({ kind: "stop" });
    await this.#work;
    await this.#channel?.close();
  }

  #receive(frame: Frame): void {
    const [arp, glbp] = [layerOf(frame, "arp"), layerOf(frame, "glbp")];
    if (arp !== undefined) this.#receiveArp(arp, layerOf(frame, "ethernet")?.target ?? "");
    const ip = layerOf(frame, "ipv4");
    if (glbp === undefined || ip === undefined) return;
    const { group, ownAddress, memberAddresses, virtualAddress } = this.#group;
    if (glbp.group !== group || ip.source === ownAddress || !memberAddresses.includes(ip.source)) return;
    if (ip.target === ownAddress) {
      const [given] = glbp.forwarders;
      const isHeld = given?.state === "active";
      if (given !== undefined) this.handle({ kind: "given", forwarder: { number: given.forwarder, isHeld } });
      return;
    }
    if (glbp.hello === undefined) return;
    if (glbp.hello.virtualAddress !== virtualAddress) {
      console.log(`${this.gateway}: ${ip.source} advertises a different virtual address, ${glbp.hello.virtualAddress}`);
      return;
    }
    this.handle({ kind: "heard", heard: heardFrom({ mac: glbp.owner, address: ip.source }, glbp, glbp.hello) });
  }

  #receiveArp({ operation, senderMac, senderAddress, targetAddress }: Arp, target: string): void {
    const { virtualAddress, memberAddresses, group } = this.#group;
    if (operation !== "request" || targetAddress !== virtualAddress || senderAddress === virtualAddress) return;
    const host = { mac: senderMac, address: senderAddress };
    const asked = virtualMacOf(target);
    const forwarder = asked?.protocol === "glbp" && asked.group === group ? asked.forwarder : undefined;
    if (memberAddresses.includes(senderAddress) || senderAddress === NO_ADDRESS) {
      if (this.#member.gateway.state === "active") this.#reply(host, this.#settings.ownMac);
      return;
    }
    const answered = answer(this.#settings, this.#member, host.mac, forwarder, performance.now());
    this.#member = answered.member;
    if (answered.forwarder === undefined) return;
    this.#reply(host, this.#virtualMac(answered.forwarder));
    if (forwarder !== undefined) return;
    console.log(`${this.gateway}: ${senderAddress} gets forwarder ${answered.forwarder}`);
    this.#clients.delete(senderAddress);
    this.#clients.set(senderAddress, { forwarder: answered.forwarder, atMs: Date.now() });
    const [oldest = ""] = this.#clients.keys();
    if (this.#clients.size > GLBP_CLIENTS_MAX) this.#clients.delete(oldest);
    this.#changed();
  }

  #reply(target: Speaker, mac: string): void {
    const sender = { mac, address: this.#group.virtualAddress };
    this.#channel?.send(encodeArpReply({ source: this.#settings.ownMac, sender, target }));
  }

  #enqueue(effect: MemberEffect): void {
    const member = this.#member;
    this.#work = this.#work
      .then(() => this.#carryOut(effect, member))
      .catch((error: unknown) => console.log(`${this.gateway}: ${String(error)}`));
  }

  async #carryOut(effect: MemberEffect, member: Member): Promise<void> {
    const { ownMac: mac, ownAddress: address } = this.#settings;
    switch (effect.kind) {
      case "hello": {
        const message = this.#message(member);
        const forwards = forwardedBy(member.forwarders).map((number) => this.#virtualMac(number));
        for (const source of forwards.length === 0 ? [mac] : forwards)
          this.#channel?.send(encodeGlbpFrame({ mac: source, address }, message));
        return;
      }
      case "farewell": {
        const forwarders = effect.forwarders.map((number) => this.#forwarderMessage(number, "listen", 0));
        this.#channel?.send(encodeGlbpFrame({ mac, address }, { ...this.#message(member), forwarders }));
        return;
      }
      case "give": {
        const { number, isHeld } = effect.forwarder;
        const forwarders = [this.#forwarderMessage(number, isHeld ? "active" : "listen", 0)];
        const { hello: _hello, ...message } = this.#message(member);
        this.#channel?.send(encodeGlbpFrame({ mac, address }, { ...message, forwarders }, effect.to));
        return;
      }
      case "take-address":
        await run(["ip", "address", "replace", `${this.#group.virtualAddress}/32`, "dev", "lo"]);
        return;
      case "release-address":
        await this.#releaseAddress();
        return;
      case "forward":
        await this.#forward(effect.forwarder);
        return;
      case "stop-forwarding":
        await this.#stopForwarding(effect.forwarder);
    }
  }

  #message(member: Member): GlbpSettings {
    const { gateway, forwarders } = member;
    const { group, priority, helloTimeMs, holdTimeMs, redirectMs, timeoutMs, virtualAddress } = this.#group;
    const advertised = forwarders
      .filter(({ isOurs, owner }) => isOurs || owner === this.#settings.ownMac)
      .map((forwarder) =>
        this.#forwarderMessage(
          forwarder.number,
          forwarder.isOurs ? "active" : "listen",
          priorityOf(this.#settings, forwarder),
        ),
      );
    const request = { ...this.#forwarderMessage(REQUEST, "listen", 0), virtualMac: NO_MAC };
    return {
      group,
      owner: this.#settings.ownMac,
      hello: {
        state: gateway.state === "initial" || gateway.state === "learn" ? "listen" : gateway.state,
        priority,
        helloTimeMs,
        holdTimeMs,
        redirectS: redirectMs / 1000,
        timeoutS: timeoutMs / 1000,
        virtualAddress,
      },
      forwarders: isAsking(this.#settings, member) ? [...advertised, request] : advertised,
    };
  }

  #forwarderMessage(
    forwarder: number,
    state: "active" | "listen",
    priority: number,
  ): GlbpSettings["forwarders"][number] {
    return { forwarder, state, priority, weight: this.#group.weight, virtualMac: this.#virtualMac(forwarder) };
  }

  #virtualMac(forwarder: number): string {
    return virtualMacText({ protocol: "glbp", group: this.#group.group, forwarder });
  }

  async #forward(forwarder: number): Promise<void> {
    console.log(`${this.gateway}: forwarding for forwarder ${forwarder}`);
    const { device, virtualDevice } = this.#group;
    const macvlan = ["address", this.#virtualMac(forwarder), "type", "macvlan", "mode", "private"];
    await run(["ip", "link", "add", `${virtualDevice}.${forwarder}`, "link", device, ...macvlan]);
    await run(["ip", "link", "set", `${virtualDevice}.${forwarder}`, "up"]);
  }

  async #stopForwarding(forwarder: number): Promise<void> {
    await runUnchecked(["ip", "link", "delete", "dev", `${this.#group.virtualDevice}.${forwarder}`]);
  }

  async #releaseAddress(): Promise<void> {
    await runUnchecked(["ip", "address", "delete", `${this.#group.virtualAddress}/32`, "dev", "lo"]);
  }
}

function heardFrom(speaker: Speaker, { forwarders }: Glbp, hello: NonNullable<Glbp["hello"]>) {
  const advertised = forwarders.map(({ forwarder, state, priority, weight }) => ({
    forwarder,
    isActive: state === "active",
    priority,
    weight,
  }));
  return { speaker, hello, forwarders: advertised };
}
