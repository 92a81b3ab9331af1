/** Options of the dispatcher and of the web server. */
import type { ControlPlane, AnsweredRequest } from "@trunkline/controller";
import type { Clock, Random, CredentialRecord } from "@trunkline/ports";
import type { FastifyBaseLogger } from "fastify";
import type { HttpLimits } from "./limits.ts";
import type { HandlerContext, Readiness } from "./call.ts";
import type { TlsFiles } from "./server-factory.ts";
import type { SubscribeProgress } from "./events/event-hub.ts";
import type { Following } from "./leader/pass-on.ts";
import type { KeyOf } from "./leader/caller-signature.ts";

export interface DispatcherOptions {
  readonly plane: ControlPlane;
  readonly store: HandlerContext["store"];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Pick<FastifyBaseLogger, "warn" | "error">;
  readonly limits: HttpLimits;
  readonly about: HandlerContext["about"];
  readonly configuration?: NonNullable<HandlerContext["configuration"]>;
  readonly settings?: NonNullable<HandlerContext["settings"]>;
  readonly mailInFile?: NonNullable<HandlerContext["mailInFile"]>;
  readonly trials?: NonNullable<HandlerContext["trials"]>;
  readonly stories?: HandlerContext["stories"];
  readonly readiness: () => Readiness;
  readonly subscribeProgress?: SubscribeProgress;
}

export interface ServerOptions extends DispatcherOptions {
  readonly logger: FastifyBaseLogger;
  readonly metrics: NonNullable<HandlerContext["metrics"]>;
  /** PEM texts. Without them, the server uses plain HTTP, and `listen` allows only loopback addresses. */
  readonly tls?: TlsFiles;
  /** Credentials that are never stored, for commands on this machine. */
  readonly memoryCredentials?: readonly CredentialRecord[];
  /** Addresses and networks of reverse proxies. Their information about clients is trusted. */
  readonly trustedProxies?: readonly string[];
  readonly login?: NonNullable<HandlerContext["login"]>;
  readonly pages?: string;
  /**
   * Set if another controller leads. Requests that change something, and some others, are then forwarded to that
   * controller.
   */
  readonly following?: Following;
  readonly peers?: KeyOf;
  readonly onAnswered?: (answered: AnsweredRequest) => void;
}
