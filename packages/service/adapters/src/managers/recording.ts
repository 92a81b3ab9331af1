/**
 * A recording has one JSON document per line: a header, then the exchanges of one reading. It contains no login,
 * cookie or header, and of each VM only the fields that Trunkline reads.
 */
import { TrunklineError, defined } from "@trunkline/model";
import type { ManagerAccess, ManagerLogin, ManagerReading } from "@trunkline/model";
import type { Clock, Manager } from "@trunkline/ports";
import { z } from "zod";
import type { Connect } from "./https.ts";
import { jsonOf } from "./proxmox/api.ts";
import { exchangeOf, proxmoxExchange, readProxmoxRecording } from "./proxmox/recording.ts";
import { vsphereManager } from "./vsphere/manager.ts";
import { replayVsphere, vsphereExchange, vsphereExchangeOf } from "./vsphere/recording.ts";

const format = "trunkline-manager-recording";
const header = z.object({
  format: z.literal(format),
  product: z.string(),
  cluster: z.string().optional(),
  failure: z.string().optional(),
});

/**
 * A reading that fails on an answer still gives a recording, because bug reports need it most.
 * @param open opens the manager with the given connections.
 */
export async function recordManager(
  { product, cluster }: ManagerAccess,
  login: ManagerLogin,
  parts: { readonly connect: Connect; readonly open: (connect: Connect) => Manager; readonly clock: Clock },
  signal: AbortSignal,
): Promise<string> {
  const exchanges: unknown[] = [];
  const manager = parts.open((address) => {
    const transport = parts.connect(address);
    return {
      ...transport,
      send: async (request, own) => {
        const answer = await transport.send(request, own);
        exchanges.push((product === "proxmox" ? exchangeOf : vsphereExchangeOf)(request, answer));
        return answer;
      },
    };
  });
  let failure: string | undefined;
  try {
    await manager.read(signal);
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "manager.failed") throw error;
    failure = error.message;
  } finally {
    await manager.close();
  }
  const lines = [{ format, product, cluster, recordedAt: parts.clock.timestamp(), failure }, ...exchanges];
  const text = lines.flatMap((line) => (line === undefined ? [] : [`${JSON.stringify(line)}\n`])).join("");
  return login.kind === "token" ? text.replaceAll(login.token.trim().replace(/^.*=/, ""), "(removed)") : text;
}

/** Cheap enough for every file of a folder. */
const isManagerRecording = (text: string): boolean =>
  new RegExp(
    String.raw`^\s*\{[^\n]{0,200}"(?:format":\s*"${format}"|path":\s*"/(?:version|cluster/|access/|nodes/))`,
  ).test(text);

/**
 * @returns undefined if the text is no recording.
 * @throws manager.failed if it is damaged or incomplete.
 */
export async function readManagerRecording(text: string, clock: Clock): Promise<ManagerReading | undefined> {
  if (!isManagerRecording(text)) return undefined;
  const documents = text.split("\n").flatMap((line, at) => {
    const document = line.trim() === "" ? {} : jsonOf(line);
    if (document !== undefined) return [document];
    throw damaged(`line ${at + 1} of the recording is not JSON`);
  });
  const { product, cluster, failure } = header.safeParse(documents[0]).data ?? {};
  if (failure !== undefined) throw damaged(`the recorded reading failed: ${failure}`);
  const { signal } = new AbortController();
  // Recordings of other tools have no header.
  if (product !== "vsphere")
    return await readProxmoxRecording(
      documents.flatMap((line) => proxmoxExchange.safeParse(line).data ?? []),
      clock,
      signal,
    );
  const transport = replayVsphere(documents.flatMap((line) => vsphereExchange.safeParse(line).data ?? []));
  const access = { product, url: "https://recording.invalid", ...defined({ cluster }) } as const;
  return await vsphereManager(access, { kind: "password", user: "", password: "" }, () => transport, clock).read(
    signal,
  );
}

const damaged = (message: string): TrunklineError =>
  new TrunklineError("manager.failed", message, { hint: "Record the manager again with: trunkline manager record" });
