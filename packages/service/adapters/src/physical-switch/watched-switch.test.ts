import { describe, expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import type { SwitchAnswer } from "@trunkline/model";
import { systemClock } from "../system/system-clock.ts";
import { WatchedSwitch } from "./watched-switch.ts";
import type { WatchedReader } from "./watched-switch.ts";

const { signal } = new AbortController();
describe("a watched switch", () => {
  const place = { name: "leaf1", address: "192.0.2.7", port: 161, login: "SNMP v2c" };
  const answer = {
    name: "leaf1",
    chassis: [],
    heard: [],
    remarks: [],
    reading: { sources: { vlans: null, macs: null }, ports: [{ ifIndex: 1, name: "Et1", lag: "Po1" }], counters: [] },
  } as unknown as SwitchAnswer;
  const macs = [{ mac: "02:00:00:00:00:01", vlan: 10, port: "Et1" }];
  const neverAnswers = async (): Promise<never> => await new Promise<never>(() => undefined);
  const watchedSwitch = (reader: Partial<WatchedReader>, timeoutMs: number, isWhole = false): WatchedSwitch =>
    new WatchedSwitch(
      place,
      {
        address: place.address,
        read: neverAnswers,
        readPorts: async () => await Promise.resolve(answer),
        readMacs: neverAnswers,
        portOf: async () => await Promise.resolve("Po1"),
        ...reader,
      },
      { clock: systemClock, timeoutMs, isWhole },
    );
  const stateOf = async (device: WatchedSwitch): Promise<unknown> => {
    const { answer: current } = await device.status(signal);
    return { macs: current?.reading.macs, remarks: current?.remarks.map(({ message }) => message) };
  };

  it("returns its first reading immediately, and reports the members of a LAG with a MAC address", async () => {
    const device = watchedSwitch({}, 60_000);
    expect(await device.status(signal)).toMatchObject({ ...place, state: "answers", answer: { name: "leaf1" } });
    expect(await device.portsOf("02:00:00:00:00:01", 10, signal)).toEqual(["Po1", "Et1"]);
    device.close();
  });

  /** Each reading has its number as its name, and ends when `wait` resolves. */
  const numbered = (wait: (reading: number) => Promise<void> | undefined = () => undefined): WatchedReader => {
    let readings = 0;
    const readPorts = async (): Promise<SwitchAnswer> => {
      const name = `reading ${(readings += 1)}`;
      await wait(readings);
      return { ...answer, name };
    };
    return { readPorts, readMacs: neverAnswers } as unknown as WatchedReader;
  };
  const refreshed = async (device: WatchedSwitch): Promise<string | undefined> =>
    (await device.refresh(signal)).answer?.name;

  it("reads its ports again on request, once for several requests, and also right after a reading", async () => {
    const device = watchedSwitch(numbered(), 60_000);
    await device.status(signal);
    expect(await Promise.all([refreshed(device), refreshed(device)])).toEqual(["reading 2", "reading 2"]);
    expect(await refreshed(device)).toBe("reading 3");
    device.close();
  });

  it("does not answer a request with a reading that began before it", async () => {
    const ends = new Map<number, () => void>();
    const held = async (reading: number): Promise<void> => await new Promise((resolve) => ends.set(reading, resolve));
    const device = watchedSwitch(
      numbered((reading) => (reading === 2 ? held(reading) : undefined)),
      60_000,
    );
    await device.status(signal);
    const early = refreshed(device);
    await expect.poll(() => ends.size).toBe(1);
    const late = [refreshed(device), refreshed(device)];
    ends.get(2)?.();
    expect(await Promise.all([early, ...late])).toEqual(["reading 2", "reading 3", "reading 3"]);
    device.close();
  });

  it("reuses the first reading of a command for a moment", async () => {
    let nowMs = 1;
    const clock = { ...systemClock, nowMs: () => nowMs };
    const device = new WatchedSwitch(place, numbered(), { clock, timeoutMs: 60_000, isCommand: true });
    await device.status(signal);
    expect(await refreshed(device)).toBe("reading 1");
    nowMs += 10_000;
    expect([await refreshed(device), await refreshed(device)]).toEqual(["reading 2", "reading 3"]);
    device.close();
  });

  it("is silent only for the request whose reading takes too long", async () => {
    const device = watchedSwitch(
      numbered((reading) => (reading === 1 ? undefined : neverAnswers())),
      20,
    );
    await device.status(signal);
    expect(await device.refresh(signal)).toMatchObject({
      state: "silent",
      why: "a new reading takes more than 0.02 s",
      answer: { name: "reading 1" },
    });
    expect(await device.status(signal)).toMatchObject({ state: "answers", why: null });
    device.close();
  });

  it("returns its ports before its MAC addresses, which are reported as not read yet", async () => {
    let finishReading = (): void => undefined;
    const read = new Promise<void>((resolve) => {
      finishReading = resolve;
    });
    const device = watchedSwitch(
      {
        readMacs: async () => {
          await read;
          return { source: "dot1qTpFdbTable", macs, remarks: [] };
        },
      },
      60_000,
    );
    expect(await stateOf(device)).toEqual({
      macs: [],
      remarks: ["the MAC addresses of the switch have not been read yet"],
    });
    finishReading();
    await expect.poll(async () => await stateOf(device)).toEqual({ macs, remarks: [] });
    device.close();
  });

  it("returns its ports and a remark if the MAC table cannot be read", async () => {
    const device = watchedSwitch({ readMacs: async () => await Promise.reject(new Error("without end")) }, 60_000);
    await expect
      .poll(async () => await stateOf(device))
      .toEqual({ macs: [], remarks: ["the MAC addresses of the switch could not be read: without end"] });
    expect(await device.status(signal)).toMatchObject({ state: "answers" });
    device.close();
  });

  it("reads everything at once if requested", async () => {
    const device = watchedSwitch(
      { read: async () => await Promise.resolve(answer), readPorts: neverAnswers },
      60_000,
      true,
    );
    expect((await device.status(signal)).answer).toBe(answer);
    device.close();
  });

  it("does not delay callers while it does not answer", async () => {
    const device = watchedSwitch({ readPorts: neverAnswers }, 1);
    expect(await device.status(signal)).toMatchObject({ state: "not-read-yet", answer: null });
    device.close();
  });

  it("reports why it does not answer, and what to do", async () => {
    const error = new TrunklineError("switch.silent", "no answer", { hint: "look" });
    const device = watchedSwitch({ readPorts: async () => await Promise.reject(error) }, 60_000);
    expect(await device.status(signal)).toMatchObject({ state: "silent", why: "no answer", fix: "look" });
    device.close();
  });
});
