/** Sends requests to the service: over a network connection, or directly to a service embedded in the command line. */

export interface TransportRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

export interface TransportAnswer {
  readonly status: number;
  header(name: string): string | undefined;
  text(): Promise<string>;
  /** Body chunks as they arrive. Ending the iteration early cancels the request. */
  chunks(): AsyncIterable<Uint8Array>;
}

/** `send` rejects with the connection error if there is no answer, and with the signal's reason if aborted. */
export interface Transport {
  readonly name: string;
  send(request: TransportRequest): Promise<TransportAnswer>;
}

export function fetchTransport(baseUrl: string): Transport {
  return {
    name: baseUrl,
    send: async ({ method, path, headers, body, signal }) => {
      const answer = await fetch(new URL(path, baseUrl), {
        method,
        headers,
        signal,
        redirect: "error",
        body,
      });
      return {
        status: answer.status,
        header: (name) => answer.headers.get(name) ?? undefined,
        text: async () => await answer.text(),
        chunks: async function* () {
          if (answer.body !== null) yield* piecesOf(answer.body);
        },
      };
    },
  };
}

/** Uses a reader because some browsers cannot iterate over a stream. */
async function* piecesOf(body: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  const reader = body.getReader();
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) yield read.value;
  } finally {
    await reader.cancel();
  }
}
