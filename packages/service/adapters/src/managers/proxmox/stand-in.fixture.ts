/**
 * Serves a stand-in for Proxmox VE over HTTPS on loopback. Each node has its own address and certificate.
 *
 *     await using pve = await startProxmox({
 *       nodes: [{ name: "pve1" }, { name: "pve2", interfaces: vlanAwareBridge("10") }],
 *       vms: [{ vmid: 100, name: "db", node: "pve1", nets: ["virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=20"] }],
 *     });
 *     const manager = managerConnector(systemClock).open(pve.access, { kind: "token", token: tokens.move });
 */
import { X509Certificate, randomUUID } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { Server } from "node:https";
import { text } from "node:stream/consumers";
import type { ManagerAccess } from "@trunkline/model";
import { makeCertificates } from "../../../../config/src/certificates.fixture.ts";
import { targetOf } from "./recording.ts";
import type { ProxmoxExchange } from "./recording.ts";
import { StandInCluster } from "./stand-in-cluster.fixture.ts";
import type { StandInAnswer, StandInSpec } from "./stand-in-cluster.fixture.ts";

export { vlanAwareBridge } from "./stand-in-cluster.fixture.ts";
export type { StandInOutcome, StandInSpec } from "./stand-in-cluster.fixture.ts";

const secret = "5f0c1a52-aaaa-4000-8000-000000000001";

/** `read` has the role PVEAuditor, `move` also VM.Migrate, `measure` lacks SDN.Audit, and `none` has no rights. */
export const tokens = {
  read: `trunkline@pve!read=${secret}`,
  move: `trunkline@pve!move=${secret}`,
  measure: `trunkline@pve!measure=${secret}`,
  none: `trunkline@pve!none=${secret}`,
} as const;

export const passwordLogin = { kind: "password", user: "trunkline@pve", password: "correct horse" } as const;

export type StandInRequest = Pick<ProxmoxExchange, "method" | "path" | "params"> & { readonly node: string };

export interface ProxmoxStandIn extends AsyncDisposable {
  readonly cluster: StandInCluster;
  /** The first node. */
  readonly access: ManagerAccess & { readonly fingerprint: string };
  readonly requests: StandInRequest[];
  /**
   * Replaces an answer. `drop` closes the connection before the request has an effect, `lose-answer` afterwards. A text
   * is sent as it is.
   */
  intercept?:
    | ((request: StandInRequest) => StandInAnswer | "drop" | "lose-answer" | { text: string } | undefined)
    | undefined;
  /** Closes or opens the port of a node. The node stays in the cluster. */
  setListening(node: string, isListening: boolean): Promise<void>;
  /** @returns the new fingerprint. */
  changeCertificate(node: string): string;
  expireTickets(): void;
}

/** Further nodes are reached through these. */
const listeningNodes = 3;

/** All stand-ins of a test file share their certificates, because openssl needs more time than most tests. */
let certificates: ReturnType<typeof newCertificates> | undefined;

function newCertificates() {
  using authority = makeCertificates();
  return {
    renewed: authority.sign("renewed"),
    pairs: Array.from({ length: listeningNodes }, () => authority.sign("node")),
  };
}

export async function startProxmox(spec: StandInSpec): Promise<ProxmoxStandIn> {
  const cluster = new StandInCluster(spec);
  const { renewed, pairs } = (certificates ??= newCertificates());
  const tickets = new Set<string>();
  const nodes = cluster.nodes.slice(0, listeningNodes).map(({ name }, at) => {
    const { cert, key } = pairs[at] ?? renewed;
    const server = createServer({ cert, key }, (request, response) => {
      serve(name, request, response).catch(() => response.destroy());
    });
    return { name, server, address: `127.0.0.${at + 1}`, fingerprint: new X509Certificate(cert).fingerprint256 };
  });
  const nodeNamed = (name: string) => {
    const node = nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`${name} has no address`);
    return node;
  };
  const publishNodes = (): void => {
    const nodelist = nodes.map(({ name, address, fingerprint }) => ({ name, pve_addr: address, pve_fp: fingerprint }));
    cluster.settings.set("/cluster/config/join", { nodelist });
  };

  function answerOf(
    request: StandInRequest,
    { authorization = "", cookie = "", ...headers }: IncomingMessage["headers"],
  ): StandInAnswer {
    const { method, path, params, node } = request;
    const refused = { status: 401, reason: "Authentication failed!", body: null };
    if (path === "/access/domains")
      return { status: 200, reason: "OK", body: { data: [{ realm: "pve", type: "pve" }] } };
    if (path === "/access/ticket") {
      if (params["username"] !== passwordLogin.user || params["password"] !== passwordLogin.password) return refused;
      const ticket = `PVE:${passwordLogin.user}:${randomUUID()}`;
      tickets.add(`PVEAuthCookie=${ticket}`);
      return { status: 200, reason: "OK", body: { data: { ticket, CSRFPreventionToken: "csrf" } } };
    }
    const [, token] = new RegExp(`^PVEAPIToken=(.+)=${secret}$`).exec(authorization) ?? [];
    const hasTicket =
      tickets.has(decodeURIComponent(cookie)) && (method === "GET" || headers["csrfpreventiontoken"] === "csrf");
    const user = token ?? (hasTicket ? passwordLogin.user : "");
    return cluster.privileges.has(user) ? cluster.answer(node, user, request) : refused;
  }

  async function serve(node: string, incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const request = {
      node,
      method: incoming.method ?? "",
      ...targetOf({ path: incoming.url ?? "", body: await text(incoming) }),
    };
    standIn.requests.push(request);
    const fault = standIn.intercept?.(request);
    if (fault === "lose-answer") answerOf(request, incoming.headers);
    if (typeof fault === "string") throw new Error(fault);
    const answer = fault ?? answerOf(request, incoming.headers);
    if ("text" in answer) response.end(answer.text);
    else response.writeHead(answer.status, answer.reason).end(answer.body === null ? "" : JSON.stringify(answer.body));
  }

  let port = 0;
  for (const { server, address } of nodes) port = await listen(server, address, port);
  publishNodes();
  const standIn: ProxmoxStandIn = {
    cluster,
    access: { product: "proxmox", url: `https://127.0.0.1:${port}`, fingerprint: nodes[0]?.fingerprint ?? "" },
    requests: [],
    setListening: async (name, isListening) => {
      const { server, address } = nodeNamed(name);
      await (isListening ? listen(server, address, port) : stop(server));
    },
    changeCertificate: (name) => {
      const [node, { cert, key }] = [nodeNamed(name), renewed];
      node.server.setSecureContext({ cert, key });
      node.server.closeAllConnections();
      node.fingerprint = new X509Certificate(cert).fingerprint256;
      publishNodes();
      return node.fingerprint;
    },
    expireTickets: () => tickets.clear(),
    [Symbol.asyncDispose]: async () => {
      cluster.cancelAll();
      await Promise.all(nodes.map(async ({ server }) => await stop(server)));
    },
  };
  return standIn;
}

async function listen(server: Server, host: string, port: number): Promise<number> {
  await once(server.listen({ host, port }), "listening");
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : port;
}

async function stop(server: Server): Promise<void> {
  if (!server.listening) return;
  const closed = once(server.close(), "close");
  server.closeAllConnections();
  await closed;
}
