/**
 * Serves the prebuilt web pages. The pages are public and contain no secrets. Their data comes from the API with the
 * rights of the user.
 * The content security policy allows only scripts from these files, and only requests to this service.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import fastifyStatic from "@fastify/static";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";

/** W3C Content Security Policy, level 3. Small pictures in style sheets are `data:` addresses. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

const headers = {
  "content-security-policy": policy,
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cross-origin-opener-policy": "same-origin",
};

export type SendPage = (request: FastifyRequest, reply: FastifyReply) => boolean;

const noPages: SendPage = () => false;

/** @param folder contains index.html, the docs in help/, and files in assets/ whose names change with their content. */
export async function addPages(app: FastifyInstance, folder: string | undefined): Promise<SendPage> {
  if (folder === undefined) return noPages;
  if (!existsSync(join(folder, "index.html"))) return sendMissing;
  await app.register(fastifyStatic, {
    root: join(folder, "assets"),
    prefix: "/assets/",
    index: false,
    preCompressed: true,
    immutable: true,
    maxAge: "365d",
    setHeaders: (reply) => void reply.headers(headers),
  });
  await app.register(fastifyStatic, {
    root: join(folder, "help"),
    prefix: "/help/",
    decorateReply: false,
    setHeaders: (reply) => void reply.headers(headers),
  });
  return (request, reply) => {
    if (!isForPage(request)) return false;
    void reply.headers(headers).sendFile("index.html", folder, { cacheControl: false, immutable: false, maxAge: 0 });
    return true;
  };
}

const sendMissing: SendPage = (request, reply) => {
  if (!isForPage(request)) return false;
  void reply
    .code(503)
    .headers({ ...headers, "content-type": "text/plain; charset=utf-8" })
    .send("The web pages have not been built. Run: npm run build\nThe API and the command line work without them.\n");
  return true;
};

/**
 * True for browser requests outside the API. The pages themselves interpret the address. Load balancers and curl accept
 * any type, and get the page only for the first address, because other addresses may be typing errors in the API's path.
 */
function isForPage({ method, url, headers: { accept = "*/*" } }: FastifyRequest): boolean {
  if (method !== "GET" && method !== "HEAD") return false;
  if (accept.includes("text/html")) return !/^\/(?:api|assets|help)\//.test(url);
  return accept.includes("*/*") && /^\/(?:\?|$)/.test(url);
}
