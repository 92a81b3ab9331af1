/**
 * Prints messages of `trunkline serve`, as text for people or as a JSON log. A JSON log contains only JSON, including
 * Node's warnings and internal errors.
 */
import { systemClock } from "@trunkline/adapters";
import { createLogger } from "@trunkline/config";
import type { Logger, ServiceConfig } from "@trunkline/config";
import type { TrunklineError } from "@trunkline/model";
import { asKnownError, exitCode, presentable, printError } from "../output/print.ts";
import { isWatchedBySystemd } from "./notify-systemd.ts";

/**
 * EX_CONFIG of sysexits.h: a restart does not help. `RestartPreventExitStatus` in ops/trunkline.service contains this
 * code.
 */
const brokenConfiguration = 78;

/**
 * True for errors that a restart cannot fix. If the system refuses to listen, the error has a cause and may be
 * temporary. Without a cause, the configuration is wrong.
 */
const needsPerson = ({ code, cause }: TrunklineError): boolean =>
  code === "config.invalid" ||
  code === "inventory.invalid" ||
  code === "store.foreign" ||
  (code === "listen.refused" && cause === undefined);

export const usesPrettyLog = (log: Pick<ServiceConfig["log"], "pretty">): boolean => process.stderr.isTTY || log.pretty;

/**
 * Logs Node's warnings and uncaught errors as JSON.
 * @returns a function that restores the previous handlers.
 */
export function logProcessErrors(logger: Logger): () => void {
  const onWarning = (warning: Error): void => {
    logger.warn({ err: warning }, warning.message);
  };
  const onUncaught = (error: unknown): void => {
    logger.fatal({ err: error }, "the controller stopped because of a defect");
    process.exit(exitCode.failed);
  };
  const others = process.listeners("warning");
  process.removeAllListeners("warning");
  process.on("warning", onWarning);
  process.on("uncaughtException", onUncaught);
  return () => {
    process.off("uncaughtException", onUncaught);
    process.off("warning", onWarning);
    for (const listener of others) process.on("warning", listener);
  };
}

export function reportFailure(thrown: unknown, json: boolean): number {
  const error = asKnownError(thrown);
  // The configuration may be broken, so its log settings are not used.
  if (json || usesPrettyLog({ pretty: false })) printError(thrown, json);
  else {
    const { code, message, hint, details } = presentable(thrown);
    const fields = { code, hint, details, ...(code === "internal.defect" ? { err: thrown } : {}) };
    createLogger({ clock: systemClock }).fatal(fields, message);
  }
  if (error.code === "usage.invalid") return exitCode.usage;
  return isWatchedBySystemd() && needsPerson(error) ? brokenConfiguration : exitCode.failed;
}
