import type { FastifyRequest } from "fastify";

/** What rights, validation and audit read from a request, whether it came by HTTP or from this process. */
export type ApiRequest = Pick<FastifyRequest, "id" | "params" | "query" | "body" | "headers" | "protocol">;
