/** WebSocket to a console. The first message says whether the console is open. All later data belongs to the viewer. */
import { problemSchema } from "@trunkline/api";
import type { Problem } from "@trunkline/api";
import type { ConsoleKind, VmId } from "@trunkline/model";

export type Channel = WebSocket;

/**
 * @param onEnd called once when the console closes, with the reason.
 * @returns undefined if the console was refused or the page was left.
 */
export async function openChannel(
  vm: VmId,
  kind: ConsoleKind,
  closing: AbortSignal,
  onEnd: (why: string, problem?: Problem) => void,
): Promise<Channel | undefined> {
  const address = new URL(`/api/v1/vms/${vm}/console?kind=${kind}`, window.location.href);
  address.protocol = address.protocol === "https:" ? "wss:" : "ws:";
  const socket = new WebSocket(address);
  socket.binaryType = "arraybuffer";
  closing.addEventListener("abort", () => socket.close(), { once: true });
  return await new Promise((resolve) => {
    let isRefused = false;
    socket.addEventListener("close", ({ reason }) => {
      resolve(undefined);
      if (!isRefused) onEnd(reason === "" ? "Connection to the server lost" : reason);
    });
    socket.addEventListener(
      "message",
      ({ data }) => {
        const problem = problemIn(String(data));
        if (problem === undefined) {
          resolve(socket);
          return;
        }
        isRefused = true;
        onEnd(problem.detail, problem);
      },
      { once: true },
    );
  });
}

function problemIn(text: string): Problem | undefined {
  const { problem } = JSON.parse(text) as { readonly problem?: unknown };
  return problem === undefined ? undefined : problemSchema.parse(problem);
}
