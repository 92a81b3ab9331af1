/**
 * Returns the end of the service's log: the file of a service started with --detach, otherwise the journal of the
 * systemd unit.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { textWithoutSecrets } from "@trunkline/config";
import { messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";

/** Logs of earlier versions quote the answers of webhooks, which may repeat the secret address. */
const receiverAnswer = /(through (?:webhook|alertmanager), trying again later: \S+ answered \d+): .*/;

export async function serviceLog(folder: string): Promise<string> {
  const own = join(folder, "serve.log");
  const lines = String(limits.supportLogLines);
  const [program, args] = existsSync(own)
    ? (["tail", ["-n", lines, own]] as const)
    : (["journalctl", ["--unit", "trunkline", "--lines", lines, "--no-pager", "--output", "cat"]] as const);
  try {
    const { stdout } = await promisify(execFile)(program, args, { maxBuffer: limits.supportLogBytes });
    return stdout
      .split("\n")
      .map((line) => textWithoutSecrets(line.replace(receiverAnswer, "$1")))
      .join("\n");
  } catch (error) {
    return `${program} ${args.join(" ")} gave nothing: ${messageOf(error)}\n`;
  }
}
