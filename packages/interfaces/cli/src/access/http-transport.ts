/**
 * Sends requests with node:http. Node's fetch also loads HTTP/2, WebSockets and caches, which takes longer than a
 * request to a local controller.
 */
import type { IncomingMessage, RequestOptions } from "node:http";
import type { Transport } from "@trunkline/api";

/**
 * Redirects are not followed, because controllers send none.
 * @param baseUrl such as http://127.0.0.1:8440.
 * @param certificate SHA-256 fingerprint of the controller's certificate. Null: an authority must have signed it.
 */
export function httpTransport(baseUrl: string, certificate: string | null = null): Transport {
  return {
    name: baseUrl,
    send: async ({ method, path, headers, body, signal }) => {
      const url = new URL(path, baseUrl);
      const { request } = url.protocol === "https:" ? await import("node:https") : await import("node:http");
      const options: RequestOptions = { method, headers, signal };
      if (certificate !== null) {
        const { pinnedConnection } = await import("./pinned-connection.ts");
        options.createConnection = pinnedConnection(url, certificate);
      }
      const why = (error: unknown): unknown => (signal.aborted ? signal.reason : error);
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        const onError = (error: Error): void => {
          reject(why(error));
        };
        request(url, options, resolve).once("error", onError).end(body);
      });
      return {
        status: answer.statusCode ?? 0,
        header: (name) => answer.headers[name]?.toString(),
        text: async () => {
          const chunks: Uint8Array[] = [];
          try {
            for await (const chunk of answer) chunks.push(chunk as Uint8Array);
          } catch (error) {
            throw why(error);
          }
          return Buffer.concat(chunks).toString("utf8");
        },
        chunks: () => answer,
      };
    },
  };
}
