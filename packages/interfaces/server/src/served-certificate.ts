/** Uses a renewed certificate for new connections. Open connections keep the old certificate. */
import { Server as TlsServer } from "node:https";
import type { FastifyBaseLogger, FastifyInstance } from "fastify";
import type { Clock } from "@trunkline/ports";
import { readPair, renewed } from "@trunkline/config";
import type { CertificatePair, PairFiles } from "@trunkline/config";
import { repeat } from "@trunkline/ports";

const limits = {
  /** Interval between checks of the certificate files. Renewals happen weeks before the expiry. */
  certificatePollMs: 30_000,
} as const;

export interface ServedCertificateOptions {
  readonly app: FastifyInstance;
  readonly files: PairFiles;
  readonly clock: Clock;
  readonly logger: Pick<FastifyBaseLogger, "info" | "warn">;
  /** Called after each renewal, because other controllers may identify the server by its certificate. */
  readonly onRenewed: (pair: CertificatePair) => Promise<void>;
}

export class ServedCertificate {
  readonly #options: ServedCertificateOptions;
  readonly #read: () => CertificatePair;
  #served: CertificatePair;
  #isReported = true;

  constructor(options: ServedCertificateOptions) {
    this.#options = options;
    this.#read = renewed(
      () => readPair(options.files),
      (text) => options.logger.warn(text),
    );
    this.#served = this.#read();
  }

  /** Compares the content of the files, because renewals may replace files or links. */
  async observe(): Promise<void> {
    const pair = this.#read();
    const { app, logger, onRenewed } = this.#options;
    if (pair.cert !== this.#served.cert || pair.key !== this.#served.key) {
      if (app.server instanceof TlsServer) app.server.setSecureContext({ ...pair, minVersion: "TLSv1.2" });
      this.#served = pair;
      this.#isReported = false;
      logger.info("the service uses the renewed certificate");
    }
    if (this.#isReported) return;
    await onRenewed(pair);
    this.#isReported = true;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#options;
    const onError = (error: unknown): void =>
      logger.warn({ err: error }, "could not announce the renewed certificate to the other controllers");
    const rhythm = { clock, signal, pauseMs: limits.certificatePollMs, isLater: true, onError };
    await repeat(async () => await this.observe(), rhythm);
  }
}
