import { sharedLimits } from "@trunkline/ports";
import type { HostPackets } from "@trunkline/ports";
import { inSystemPath } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";
import { captureFrame, countFrames } from "./capture-frame.ts";
import { captureTestFrames } from "./capture-test-frames.ts";
import { shellPing } from "./ping.ts";
import { sendReverseArp, teachBridge } from "./send-frames.ts";
import { isPortOpen } from "./tcp-port.ts";
import { sampleTraffic } from "./sample-traffic.ts";

export const shellPackets = (shell: HostShell): HostPackets => ({
  ...shellPing(shell),
  isPortOpen: async (address, port, timeout, signal) =>
    await isPortOpen(shell, address, port, signal, timeout === "brief"),
  captureFrame: async (request, signal) => await captureFrame(shell, request, signal),
  countFrames: async (request, signal) => await countFrames(shell, request, signal),
  sampleTraffic: async (...words) => await sampleTraffic(shell, ...words),
  captureTestFrames: async (...words) => await captureTestFrames(shell, ...words),
  teachBridge: async (...words) => await teachBridge(shell, ...words),
  sendReverseArp: async (frames, signal) => await sendReverseArp(shell, frames, signal),
  // `arping -D` of iputils sends ARP probes.
  sendArpProbes: async (device, address, signal) => {
    const command = inSystemPath(["arping", "-D", "-c", "2", "-w", "2", "-I", device, address]);
    await runNetworkTool(shell, command, { timeoutMs: sharedLimits.shellMs, signal, listens: true });
  },
});
