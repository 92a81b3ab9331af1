/** Calls the methods of vSphere's SOAP API, and logs in when there is no session. */
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ManagerLogin } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import type { HttpRequest, Transport } from "../https.ts";
import { managerLimits } from "../limits.ts";
import { fieldsXml, find, findAll, parseXml, referenceOf, textAt } from "./xml.ts";
import type { Element, Fields, Reference } from "./xml.ts";

/** vCenter answered with a fault. */
export class SoapFault extends TrunklineError {
  /** Such as `NotAuthenticated`. */
  readonly kind: string;

  constructor(host: string, what: string, kind: string, words: string) {
    const code =
      kind === "InvalidLogin" ? "manager.login" : kind === "NoPermission" ? "manager.rights" : "manager.failed";
    super(code, `vCenter at ${host} refuses ${what}: ${words === "" ? kind : `${words} (${kind})`}`);
    this.kind = kind;
  }
}

/** One login. Views and filters end with it. */
export class Session {
  readonly #transport: Transport;
  /** The `ServiceContent`, which names the server's other objects. */
  readonly content: Element;
  readonly key: string;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(transport: Transport, content: Element, key: string, headers: Readonly<Record<string, string>>) {
    this.#transport = transport;
    this.content = content;
    this.key = key;
    this.#headers = headers;
  }

  get host(): string {
    return this.#transport.host;
  }

  get version(): string {
    return textAt(this.content, "about.version") ?? "unknown";
  }

  service(name: string): Reference {
    return requireReference(find(this.content, name), `${this.host} has no ${name}`);
  }

  /** @returns the elements `returnval`. */
  async call(method: string, target: Reference, fields: Fields, signal: AbortSignal, limits: Limits = {}) {
    return (await soapCall(this.#transport, { method, target, fields, headers: this.#headers, ...limits }, signal))
      .values;
  }

  /** Calls a method that returns a new object, such as a view. */
  async create(method: string, target: Reference, fields: Fields, signal: AbortSignal): Promise<Reference> {
    const [value] = await this.call(method, target, fields, signal);
    return requireReference(value, `${method} of ${this.host} returned no object`);
  }
}

export class Sessions {
  readonly #transport: Transport;
  readonly #login: Extract<ManagerLogin, { kind: "password" }>;
  readonly #clock: Clock;
  #current: Promise<Session> | undefined;
  #refusal: { readonly error: TrunklineError; readonly atMs: number } | undefined;

  constructor(transport: Transport, login: Extract<ManagerLogin, { kind: "password" }>, clock: Clock) {
    this.#transport = transport;
    this.#login = login;
    this.#clock = clock;
  }

  /** Repeats the work once with a new session if the present one has expired. */
  async use<T>(signal: AbortSignal, work: (session: Session) => Promise<T>): Promise<T> {
    const current = this.#open();
    const session = await unlessAborted(current, signal);
    try {
      return await work(session);
    } catch (error) {
      if (!(error instanceof SoapFault) || !staleFaults.has(error.kind)) throw error;
      if (this.#current === current) await this.logOut();
      return await work(await unlessAborted(this.#open(), signal));
    }
  }

  /** Never rejects, because vCenter also ends idle sessions itself. */
  async logOut(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    try {
      const session = await current;
      await session?.call("Logout", session.service("sessionManager"), {}, neverAborted(), {
        timeoutMs: managerLimits.logoutMs,
      });
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
    }
  }

  #open(): Promise<Session> {
    if (this.#current !== undefined) return this.#current;
    const refusal = this.#refusal;
    if (refusal !== undefined && this.#clock.nowMs() < refusal.atMs + managerLimits.loginPauseMs)
      return Promise.reject(refusal.error);
    const current = this.#logIn();
    this.#current = current;
    current.catch((error: unknown) => {
      if (this.#current === current) this.#current = undefined;
      if (error instanceof TrunklineError && error.code === "manager.login")
        this.#refusal = { error, atMs: this.#clock.nowMs() };
    });
    return current;
  }

  /** Several callers share a login, so only the time limits of its requests end it. */
  async #logIn(): Promise<Session> {
    const signal = neverAborted();
    const content = await serviceContentOf(this.#transport, signal);
    // An older version would omit the fields that reveal NSX.
    const action = {
      soapaction: `urn:vim25/${/^[\d.]+/.exec(textAt(content, "about.apiVersion") ?? "")?.[0] ?? oldestVersion}`,
    };
    const { user: userName, password } = this.#login;
    const target = requireReference(find(content, "sessionManager"), `${this.#transport.host} has no sessionManager`);
    const call = { method: "Login", target, fields: { userName, password }, headers: action };
    const { values, cookies } = await soapCall(this.#transport, call, signal).catch((error: unknown) => {
      if (!(error instanceof SoapFault) || error.kind !== "NoPermission") throw error;
      throw new TrunklineError("manager.rights", `${userName} has no role in the vCenter at ${this.#transport.host}`);
    });
    return new Session(this.#transport, content, textAt(values[0], "key") ?? "", {
      ...action,
      cookie: cookies.join("; "),
    });
  }
}

const neverAborted = (): AbortSignal => new AbortController().signal;

const staleFaults: ReadonlySet<string> = new Set(["NotAuthenticated", "InvalidCollectorVersion"]);

const oldestVersion = "6.5";

/** Needs no login. */
export async function serviceContentOf(transport: Transport, signal: AbortSignal): Promise<Element> {
  const target = { type: "ServiceInstance", id: "ServiceInstance" };
  const call = {
    method: "RetrieveServiceContent",
    target,
    fields: {},
    headers: { soapaction: `urn:vim25/${oldestVersion}` },
  };
  const [content] = (await soapCall(transport, call, signal)).values;
  if (content === undefined)
    throw new TrunklineError("manager.failed", `${transport.host} does not describe its service`);
  return content;
}

type Limits = Pick<HttpRequest, "timeoutMs" | "answerBytes">;

interface SoapCall extends Limits {
  readonly method: string;
  readonly target: Reference;
  readonly fields: Fields;
  readonly headers: Readonly<Record<string, string>>;
}

async function soapCall(
  transport: Transport,
  { method, target, fields, headers, ...limits }: SoapCall,
  signal: AbortSignal,
) {
  const inside = fieldsXml({ _this: { reference: target }, ...fields });
  const body = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"><s:Body><${method} xmlns="urn:vim25">${inside}</${method}></s:Body></s:Envelope>`;
  const request = { path: "/sdk", headers: { "content-type": "text/xml; charset=utf-8", ...headers }, body, ...limits };
  const { status, reason, cookies, text } = await transport.send({ method: "POST", ...request }, signal);
  // vCenter's proxy answers for a service that is starting or stopped.
  if (status >= 502 && status <= 504)
    throw new TrunklineError(
      "manager.unreachable",
      `vCenter at ${transport.host} is not available: ${status} ${reason}`,
    );
  const unreadable = (why: string): TrunklineError =>
    new TrunklineError(
      "manager.failed",
      `the answer of ${transport.host} to ${method} (status ${status}) cannot be read: ${why}`,
    );
  let answer: Element | undefined;
  try {
    [answer] = find(parseXml(text), "Body")?.children ?? [];
  } catch (error) {
    throw unreadable(messageOf(error).replace(/\n.*/s, ""));
  }
  if (answer?.name === "Fault") {
    const [detail] = find(answer, "detail")?.children ?? [];
    const kind = detail?.type ?? detail?.name.replace(/Fault$/, "") ?? "fault";
    // A fault may quote the request.
    throw new SoapFault(
      transport.host,
      method === "Login" ? "the login" : method,
      kind,
      method === "Login" ? "" : (textAt(answer, "faultstring") ?? ""),
    );
  }
  if (answer?.name !== `${method}Response`) throw unreadable("it is no SOAP response");
  return { values: findAll(answer, "returnval"), cookies };
}

function requireReference(element: Element | undefined, problem: string): Reference {
  const reference = referenceOf(element);
  if (reference === undefined) throw new TrunklineError("manager.failed", problem);
  return reference;
}
