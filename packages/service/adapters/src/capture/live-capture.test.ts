/** Runs shell scripts in place of tcpdump, so that each test can choose its output and exit status. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeLldpFrame, encodePcap } from "@trunkline/packets";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { captureLive, lldpFilter } from "./live-capture.ts";
import type { LiveCapture } from "./live-capture.ts";

const frame = encodeLldpFrame({ mac: "02:00:00:00:00:01", portName: "Eth1", timeToLiveS: 120, systemName: "leaf1" });
const packet = { timestampNs: 0n, bytes: frame, originalBytes: frame.length };
const never = new AbortController().signal;

describe("a live capture", () => {
  let folder = "";
  let pcap = "";
  /**
   * Returns a capture whose prefix runs `script` instead of the real command. The script finds the real command in
   * "$@".
   */
  const captureBy = (script: string): LiveCapture => ({
    prefix: ["sh", "-c", script, "sh"],
    interface: "up0",
    place: { device: "h1", port: "up0" },
    bounds: { packets: 10, ms: 2_000 },
  });

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "trunkline-live-"));
    pcap = join(folder, "three.pcap");
    writeFileSync(pcap, encodePcap([packet, packet, packet]));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it("reads until the program ends", async () => {
    const reading = await captureLive(captureBy(`cat ${pcap}`), never);
    expect(reading).toMatchObject({ packets: 3, ended: "end" });
    expect(reading.observations.length).toBe(3);
  });

  it("stops the program after the maximum number of packets", async () => {
    const capture = { ...captureBy(`cat ${pcap}; exec sleep 600`), bounds: { packets: 2, ms: 60_000 } };
    const reading = await captureLive(capture, never);
    expect(reading).toMatchObject({ packets: 2, ended: "packets" });
  });

  it("ends if the remote timeout stops tcpdump", async () => {
    const capture = { ...captureBy(`cat ${pcap}; sleep 0.1; exit 124`), bounds: { packets: 10, ms: 1_000 } };
    expect(await captureLive(capture, never)).toMatchObject({ packets: 3, ended: "time" });
  });

  it("returns no observations if no packet arrived in time", async () => {
    const header = join(folder, "empty.pcap");
    writeFileSync(header, encodePcap([]));
    expect(await captureLive(captureBy(`cat ${header}; exit 124`), never)).toEqual({
      observations: [],
      packets: 0,
      ended: "time",
    });
  });

  it("passes time limit, interface, packet limit and filter to tcpdump", async () => {
    const path = join(folder, "asked");
    const capture = {
      ...captureBy(`printf '%s\\n' "$@" > ${path}; cat ${pcap}`),
      filter: lldpFilter,
      direction: "both" as const,
    };
    await captureLive(capture, never);
    expect(readFileSync(path, "utf8").trim().split("\n").join(" ")).toBe(
      "timeout -s INT 2 tcpdump -i up0 -n -U --immediate-mode -c 10 -w - ether proto 0x88cc",
    );
  });

  it("throws with the error message of tcpdump", async () => {
    const capture = captureBy("echo 'tcpdump: up0: No such device exists' >&2; exit 1");
    await expect(captureLive(capture, never)).rejects.toMatchObject({
      code: "host.unreachable",
      message: "tcpdump could not capture on up0 of h1: tcpdump: up0: No such device exists",
    });
  });

  it("throws if the program does not exist", async () => {
    const capture = { ...captureBy(""), prefix: [join(folder, "no-such-program")] };
    await expect(captureLive(capture, never)).rejects.toMatchObject({ code: "host.unreachable" });
  });

  it("stops the program if the caller aborts", async () => {
    const controller = new AbortController();
    const running = captureLive(
      { ...captureBy("exec sleep 600"), bounds: { packets: 1, ms: 60_000 } },
      controller.signal,
    );
    setTimeout(() => {
      controller.abort(new Error("enough"));
    }, 100);
    await expect(running).rejects.toThrow("enough");
  });
});
