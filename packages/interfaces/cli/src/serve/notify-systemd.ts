/**
 * Reports the state of the service to systemd (sd_notify(3)). Node does not support Unix datagram sockets, so
 * systemd-notify sends the message. The unit needs `NotifyAccess=all` for this.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Logger } from "@trunkline/config";
import { messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";

/** Systemd sets this variable if the unit waits for the message. */
export const isWatchedBySystemd = (): boolean => (process.env["NOTIFY_SOCKET"] ?? "") !== "";

export async function notifyReady(status: string, logger: Logger): Promise<void> {
  if (!isWatchedBySystemd()) return;
  try {
    await promisify(execFile)("systemd-notify", ["--ready", `--status=${status}`], { timeout: limits.notifyMs });
  } catch (error) {
    logger.error(`systemd could not be notified that the service is ready: ${messageOf(error)}`);
  }
}
