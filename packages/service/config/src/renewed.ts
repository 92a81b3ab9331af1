/**
 * Reloads files that change while the controller runs. Invalid files, such as half of a new certificate pair, are
 * ignored.
 */
import { createSecureContext } from "node:tls";
import { messageOf } from "@trunkline/model";
import { readTextFile } from "./read-text-file.ts";
import { sharedLimits } from "@trunkline/ports";

export interface PairFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

export interface CertificatePair {
  readonly cert: string;
  readonly key: string;
}

/** @throws config.invalid if a file cannot be read, or an error of node:tls if certificate and key do not match. */
export function readPair({ certFile, keyFile }: PairFiles): CertificatePair {
  const [cert, key] = [certFile, keyFile].map((path) =>
    readTextFile(path, "config.invalid", sharedLimits.secretFileBytes),
  );
  const pair = { cert: cert ?? "", key: key ?? "" };
  createSecureContext(pair);
  return pair;
}

/**
 * @param read throws if the files are invalid. The first error is passed to the caller.
 * @param warn is called once for each problem.
 * @returns a function that returns the last valid value.
 */
export function renewed<T>(read: () => T, warn: (text: string) => void): () => T {
  let last = read();
  let reported: string | undefined;
  return () => {
    try {
      last = read();
      reported = undefined;
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== reported)
        warn(`the renewed certificate cannot be used, so the previous one stays in use: ${problem}`);
      reported = problem;
    }
    return last;
  };
}
