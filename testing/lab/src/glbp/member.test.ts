import { expect, test } from "vitest";
import { answer, dueMs, forwardedBy, initialMember, isAsking, REQUEST, step } from "./member.ts";
import { priorityOf } from "./forwarders.ts";
import type { Speaker } from "./forwarders.ts";
import type { ReceivedHello, Member, MemberEffect, MemberEvent, MemberSettings } from "./member.ts";

const settings = {
  priority: 100,
  preempts: false,
  helloTimeMs: 1000,
  holdTimeMs: 3000,
  weight: 100,
  balancing: "round-robin",
  forwarderDelayMs: 5000,
  redirectMs: 60_000,
  timeoutMs: 600_000,
} as const;

const speakerOf = (at: number): Speaker => ({ mac: `02:00:00:00:00:0${at + 2}`, address: `10.0.0.${at + 2}` });

/** Simulates routers on one network in virtual time. */
class Wire {
  readonly #routers: { readonly settings: MemberSettings; member: Member; isOn: boolean }[];
  nowMs = 0;

  constructor(...routers: readonly Partial<MemberSettings>[]) {
    this.#routers = routers.map((own, at) => {
      const { mac, address } = speakerOf(at);
      return {
        settings: { ...settings, ownMac: mac, ownAddress: address, ...own },
        member: initialMember,
        isOn: true,
      };
    });
    for (const at of routers.keys()) this.#handle(at, { kind: "start" });
  }

  get gateways(): readonly string[] {
    return this.#routers.map(({ member }) => member.gateway.state);
  }

  get forwards(): readonly (readonly number[])[] {
    return this.#routers.map(({ member }) => forwardedBy(member.forwarders));
  }

  get all(): readonly number[] {
    return this.forwards.flat().toSorted((left, right) => left - right);
  }

  stop(at: number): void {
    this.#handle(at, { kind: "stop" });
    this.crash(at);
  }

  crash(at: number): void {
    const router = this.#routers[at];
    if (router === undefined) return;
    router.isOn = false;
    router.member = initialMember;
  }

  start(at: number): void {
    const router = this.#routers[at];
    if (router === undefined) return;
    router.isOn = true;
    this.#handle(at, { kind: "start" });
  }

  runFor(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const dues = this.#routers.map((router) => (router.isOn ? dueMs(router.settings, router.member) : Infinity));
      const due = Math.min(...dues);
      if (due > endMs) break;
      this.nowMs = Math.max(this.nowMs, due);
      this.#handle(dues.indexOf(due), { kind: "time" });
    }
    this.nowMs = endMs;
  }

  /** Returns the forwarders that the gateway assigns to these hosts, in order of their requests. */
  ask(...macs: readonly string[]): readonly (number | undefined)[] {
    return macs.map((mac) => {
      const answers = this.#routers.flatMap((router) => {
        if (!router.isOn) return [];
        const given = answer(router.settings, router.member, mac, undefined, this.nowMs);
        router.member = given.member;
        return given.forwarder ?? [];
      });
      if (answers.length > 1) throw new Error(`${answers.length} routers answer the same question`);
      return answers[0];
    });
  }

  #handle(at: number, event: MemberEvent): void {
    const router = this.#routers[at];
    if (router === undefined || !router.isOn) return;
    const { member, effects } = step(router.settings, router.member, event, this.nowMs);
    router.member = member;
    for (const effect of effects) this.#deliver(at, effect, router.settings, member);
  }

  #deliver(from: number, effect: MemberEffect, own: MemberSettings, member: Member): void {
    const { gateway, forwarders } = member;
    if (effect.kind === "give") {
      const to = this.#routers.findIndex(({ settings: { ownMac } }) => ownMac === effect.to.mac);
      this.#handle(to, { kind: "given", forwarder: effect.forwarder });
      return;
    }
    if (effect.kind !== "hello" && effect.kind !== "farewell") return;
    const { weight, priority, holdTimeMs } = own;
    const advertised =
      effect.kind === "farewell"
        ? effect.forwarders.map((forwarder) => ({ forwarder, isActive: false, priority: 0, weight }))
        : [
            ...forwarders
              .filter(({ isOurs }) => isOurs)
              .map((one) => ({ forwarder: one.number, isActive: true, priority: priorityOf(own, one), weight })),
            ...(isAsking(own, member) ? [{ forwarder: REQUEST, isActive: false, priority: 0, weight }] : []),
          ];
    const state = gateway.state === "initial" || gateway.state === "learn" ? "listen" : gateway.state;
    const heard: ReceivedHello = {
      speaker: speakerOf(from),
      hello: { state, priority, holdTimeMs },
      forwarders: advertised,
    };
    for (const other of this.#routers.keys()) if (other !== from) this.#handle(other, { kind: "heard", heard });
  }
}

test("the member with the highest priority is the gateway and assigns a forwarder to each member", () => {
  const wire = new Wire({ priority: 110 }, {}, { priority: 90 });
  wire.runFor(20_000);
  expect(wire.gateways).toEqual(["active", "standby", "listen"]);
  expect(wire.all).toEqual([1, 2, 3]);
  expect(wire.forwards[0]).toEqual([1]);
});

test("a fifth member waits until one of the four forwarders is free", () => {
  const wire = new Wire({ priority: 110 }, {}, {}, {}, {});
  wire.runFor(30_000);
  expect(wire.all).toEqual([1, 2, 3, 4]);
  expect(wire.forwards.filter((own) => own.length === 0)).toHaveLength(1);
});

test("one member takes over the forwarder of a failed member, and returns it after the delay", () => {
  const wire = new Wire({ priority: 110 }, {}, {});
  wire.runFor(20_000);
  const [, lost = []] = wire.forwards;
  wire.crash(1);
  wire.runFor(2000);
  expect(wire.forwards.flat()).toHaveLength(2);
  wire.runFor(2500);
  expect(wire.all).toEqual([1, 2, 3]);
  wire.start(1);
  wire.runFor(4000);
  expect(wire.forwards[1]).toEqual([]);
  wire.runFor(4000);
  expect(wire.forwards[1]).toEqual(lost);
  expect(wire.all).toEqual([1, 2, 3]);
});

test("if two members take over the same forwarder, the one with the higher weight keeps it", () => {
  const own = { ...settings, ownMac: "02:00:00:00:00:02", ownAddress: "10.0.0.2" };
  const hello = { state: "listen", priority: 100, holdTimeMs: 3000 } as const;
  const says = (at: number, weight: number): MemberEvent => {
    const forwarders = [{ forwarder: 3, isActive: true, priority: 135, weight }];
    return { kind: "heard", heard: { speaker: speakerOf(at), hello, forwarders } };
  };
  const listening = step(own, step(own, initialMember, { kind: "start" }, 0).member, says(1, 100), 10).member;
  const standing = step(own, listening, { kind: "time" }, 3010).member;
  expect(forwardedBy(standing.forwarders)).toEqual([3]);
  expect(forwardedBy(step(own, standing, says(1, 50), 3020).member.forwarders)).toEqual([3]);
  expect(forwardedBy(step(own, standing, says(1, 200), 3020).member.forwarders)).toEqual([]);
});

test("a member that resigns is replaced at once as gateway and forwarder", () => {
  const wire = new Wire({ priority: 110 }, {});
  wire.runFor(20_000);
  wire.stop(0);
  expect(wire.gateways[1]).toBe("active");
  expect(wire.forwards[1]).toEqual([1, 2]);
});

test("a stopped member takes over no forwarders", () => {
  const own = { ...settings, ownMac: "02:00:00:00:00:02", ownAddress: "10.0.0.2" };
  const started = step(own, initialMember, { kind: "start" }, 0).member;
  const left = step(own, started, { kind: "stop" }, 10);
  const forwarders = [{ forwarder: 1, isActive: true, priority: 167, weight: 100 }];
  const hello = { state: "active", priority: 100, holdTimeMs: 3000 } as const;
  const received = { kind: "heard", heard: { speaker: speakerOf(1), hello, forwarders } } as const;
  expect(step(own, left.member, received, 20)).toEqual({ member: initialMember, effects: [] });
  expect(dueMs(own, step(own, left.member, received, 20).member)).toBe(Infinity);
});

test("a gateway that returns and preempts gets its previous forwarder", () => {
  const wire = new Wire({ priority: 110, preempts: true }, {});
  wire.runFor(20_000);
  wire.crash(0);
  wire.runFor(10_000);
  expect(wire.gateways[1]).toBe("active");
  wire.start(0);
  wire.runFor(30_000);
  expect(wire.gateways).toEqual(["active", "standby"]);
  expect(wire.forwards).toEqual([[1], [2]]);
});

test("a single member keeps a failed member's forwarder, assigns it until the redirect time and deletes it after the timeout", () => {
  const wire = new Wire({ priority: 110 }, {});
  wire.runFor(20_000);
  wire.crash(1);
  wire.runFor(10_000);
  expect(wire.forwards[0]).toEqual([1, 2]);
  expect(wire.ask("a", "b", "c", "d")).toEqual([1, 2, 1, 2]);
  wire.runFor(60_000);
  expect(wire.ask("a", "b")).toEqual([1, 1]);
  expect(wire.forwards[0]).toEqual([1, 2]);
  wire.runFor(540_000);
  expect(wire.forwards[0]).toEqual([1]);
});

test("host-dependent: a host always gets the same forwarder", () => {
  const wire = new Wire({ priority: 110, balancing: "host-dependent" }, { balancing: "host-dependent" });
  wire.runFor(20_000);
  const hosts = ["52:54:00:00:00:01", "52:54:00:00:00:02", "52:54:00:00:00:03"];
  const given = wire.ask(...hosts);
  expect(new Set(given)).toEqual(new Set([1, 2]));
  expect(wire.ask(...hosts)).toEqual(given);
  expect(wire.ask(...hosts.toReversed())).toEqual(given.toReversed());
});

test("weighted: hosts are distributed in proportion to the weights", () => {
  const wire = new Wire({ priority: 110, balancing: "weighted", weight: 100 }, { balancing: "weighted", weight: 50 });
  wire.runFor(20_000);
  const given = wire.ask(...Array.from({ length: 30 }, (_, host) => `52:54:00:00:00:${host + 10}`));
  expect(given.filter((forwarder) => forwarder === 1)).toHaveLength(20);
});

test("a unicast ARP request is answered only by the host's forwarder", () => {
  const own = { ...settings, ownMac: "02:00:00:00:00:02", ownAddress: "10.0.0.2" };
  const started = step(own, initialMember, { kind: "start" }, 0).member;
  const { member } = step(own, started, { kind: "given", forwarder: { number: 2, isHeld: false } }, 10);
  const host = "52:54:00:00:00:01";
  expect(answer(own, member, host, 2, 20).forwarder).toBe(2);
  expect(answer(own, member, host, 1, 20).forwarder).toBeUndefined();
  expect(answer(own, member, host, undefined, 20).forwarder).toBeUndefined();
});
