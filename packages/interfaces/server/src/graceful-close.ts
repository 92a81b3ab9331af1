/**
 * Stops the server: ends the event streams, gives running requests limited time for their answers, and then closes all
 * connections. Node alone would wait for idle connections until their header timeout.
 */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { Consoles } from "./consoles.ts";
import type { EventHub } from "./events/event-hub.ts";
import { httpLimits } from "./limits.ts";

const lasting: ReadonlySet<string | undefined> = new Set(["events.follow", "vms.console"]);

export function closeGracefully(app: FastifyInstance, hub: EventHub, consoles: Consoles): void {
  const underWay = new Set<FastifyRequest>();
  let onQuiet: (() => void) | undefined;
  const onEnd = (request: FastifyRequest): void => {
    underWay.delete(request);
    if (underWay.size === 0) onQuiet?.();
  };
  app.addHook("onRequest", (request, reply, done) => {
    if (!lasting.has(request.routeOptions.config.operation)) underWay.add(request);
    // An aborted request has no onResponse event.
    reply.raw.once("close", () => {
      onEnd(request);
    });
    done();
  });
  app.addHook("onResponse", (request, _, done) => {
    onEnd(request);
    done();
  });
  app.addHook("preClose", async () => {
    hub.close();
    consoles.close();
    if (underWay.size > 0)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, httpLimits.closeGraceMs);
        onQuiet = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    // The last answers reach the operating system by the next turn of the event loop.
    await new Promise(setImmediate);
    app.server.closeAllConnections();
  });
}
