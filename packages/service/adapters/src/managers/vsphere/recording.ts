/** Records and replays the answers of vCenter. Requests are not kept, because they contain the login and the session. */
import { z } from "zod";
import type { HttpAnswer, HttpRequest, Transport } from "../https.ts";

export const vsphereExchange = z.object({
  call: z.string(),
  object: z.string(),
  status: z.number(),
  response: z.string(),
});
type VsphereExchange = z.output<typeof vsphereExchange>;

export function callOf({ body = "" }: Pick<HttpRequest, "body">): Pick<VsphereExchange, "call" | "object"> {
  const [, call = "", object = ""] = /<s:Body><(\w+) [^>]*><_this [^>]*>([^<]*)/.exec(body) ?? [];
  return { call, object: withoutSession(object) };
}

/** The names of views and filters begin with the key of their session. */
const withoutSession = (text: string): string => text.replaceAll(/session\[[^\]]*\]/g, "session[removed]");

export function vsphereExchangeOf(request: HttpRequest, { status, text }: HttpAnswer): VsphereExchange {
  const { call, object } = callOf(request);
  if (call === "Login") return { call, object, status, response: "<Envelope><Body><LoginResponse/></Body></Envelope>" };
  const response = withoutSession(text)
    // People keep passwords in descriptions.
    .replaceAll(/<description>[^<]*<\/description>/g, "")
    .replaceAll(/<VirtualDevice\b.*?<\/VirtualDevice>/gs, (device) =>
      /<(?:macAddress|addressType)>/.test(device) ? device : "",
    );
  return { call, object, status, response };
}

/** Answers each method of each object in the recorded order. */
export function replayVsphere(exchanges: readonly VsphereExchange[]): Transport {
  const waiting = Map.groupBy(exchanges, ({ call, object }) => `${call} ${object}`);
  return {
    host: "the recording",
    send: async (request) => {
      const { call, object } = callOf(request);
      const missing =
        "<Envelope><Body><Fault><faultstring>the recording has no such answer</faultstring></Fault></Body></Envelope>";
      const { status, response } = waiting.get(`${call} ${object}`)?.shift() ?? { status: 500, response: missing };
      return await Promise.resolve({ status, reason: "", cookies: [], text: response });
    },
    close: () => undefined,
  };
}
