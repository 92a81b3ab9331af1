/**
 * Reduces traffic: an ETag prevents repeated transfers of unchanged answers (304), and large answers are compressed if
 * the client accepts gzip. Streams stay unchanged.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { constants, gzip } from "node:zlib";
import type { FastifyInstance } from "fastify";
import { httpLimits } from "./limits.ts";

const compressed = promisify(gzip);

export function compactAnswers(app: FastifyInstance): void {
  app.addHook("onSend", async (request, reply, payload) => {
    const isRead = request.method === "GET" || request.method === "HEAD";
    if (!isRead || reply.statusCode !== 200 || !(typeof payload === "string" || Buffer.isBuffer(payload)))
      return payload;
    // Weak, because the compressed answer has the same ETag.
    const tag = `W/"${createHash("sha256").update(payload).digest("base64url")}"`;
    void reply.header("etag", tag);
    if (request.method === "GET" && isKnown(tag, request.headers["if-none-match"])) {
      void reply.code(304).removeHeader("content-type");
      return null;
    }
    if (Buffer.byteLength(payload) < httpLimits.compressedBytes) return payload;
    void reply.header("vary", "accept-encoding");
    if (!acceptsGzip(request.headers["accept-encoding"])) return payload;
    void reply.header("content-encoding", "gzip");
    return await compressed(payload, { level: constants.Z_BEST_SPEED });
  });
}

const isKnown = (tag: string, known = ""): boolean =>
  known.split(",").some((one) => one.trim() === "*" || one.trim().replace(/^(?:W\/)?/, "W/") === tag);

/** RFC 9110, 12.5.3: a quality of 0 means "not acceptable", and a named encoding takes precedence over `*`. */
export function acceptsGzip(accepted: string | string[] = ""): boolean {
  const qualities = new Map(
    String(accepted)
      .toLowerCase()
      .split(",")
      .map((part) => {
        const [name = "", ...parameters] = part.split(";").map((word) => word.trim());
        const quality = parameters.find((word) => word.startsWith("q="))?.slice(2);
        return [name, quality === undefined ? 1 : Number(quality)];
      }),
  );
  return (qualities.get("gzip") ?? qualities.get("*") ?? 0) > 0;
}
