/** Keeps the ssh logins to the nodes of one cluster. A node is used only while its last verification has succeeded. */
import { hintOf, messageOf } from "@trunkline/model";
import type { HostName, ManagerReading, NodeLoginStatus } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import type { Clock, NodeAccess, NodeLogin, NodeLogins, NodePorts, ServiceLog } from "@trunkline/ports";

const limits = {
  /** By default, fail2ban locks an address out after five failures in ten minutes. */
  retryMs: 300_000,
  verifyMs: 60_000,
} as const;

export interface ClusterLoginsOptions {
  readonly user: string;
  readonly reading: () => ManagerReading | undefined;
  readonly open: (access: NodeAccess) => NodeLogin;
  readonly clock: Clock;
  readonly log: ServiceLog;
}

interface Node {
  readonly address: string;
  readonly login: NodeLogin;
  result: Pick<NodeLoginStatus, "state" | "why" | "fix">;
  triedAtMs: number;
  verifying?: Promise<void> | undefined;
}

const notTried = { state: "not-tried", why: null, fix: null } as const;

export class ClusterLogins implements NodeLogins {
  readonly #options: ClusterLoginsOptions;
  readonly #nodes = new Map<HostName, Node>();
  readonly #closing = new Set<Promise<void>>();
  readonly #closed = new AbortController();

  constructor(options: ClusterLoginsOptions) {
    this.#options = options;
  }

  statusOf(host: HostName): NodeLoginStatus {
    const { address = null, silent } = this.#hostOf(host) ?? {};
    if (silent !== undefined) return { host, address, ...notTried, why: silent };
    if (address === null)
      return { host, address, state: "failed", why: `Proxmox VE does not tell the address of ${host}`, fix: null };
    const node = this.#nodes.get(host);
    return { host, address, ...(node?.address === address ? node.result : notTried) };
  }

  portsOf(host: HostName): NodePorts | undefined {
    return this.statusOf(host).state === "works" ? this.#nodes.get(host)?.login : undefined;
  }

  async verify(hosts: readonly HostName[], failed: "now" | "later", signal: AbortSignal): Promise<void> {
    const awaited = hosts.flatMap((host) => {
      const node = this.#nodeOf(host);
      if (node === undefined) return [];
      if (failed === "now" || node.result.state !== "failed") return [this.#verify(host, node)];
      if (this.#options.clock.nowMs() - node.triedAtMs >= limits.retryMs) void this.#verify(host, node);
      return [];
    });
    await unlessAborted(Promise.all(awaited), signal);
  }

  /** Ends the logins to nodes that have left the cluster or changed their address. */
  prune(): void {
    for (const [host, node] of this.#nodes) if (this.#hostOf(host)?.address !== node.address) this.#close(host, node);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    for (const [host, node] of this.#nodes) this.#close(host, node);
    await Promise.all(this.#closing);
  }

  #hostOf(host: HostName) {
    return this.#options.reading()?.hosts.find(({ name }) => name === host);
  }

  #nodeOf(host: HostName): Node | undefined {
    const { user, reading, open } = this.#options;
    const [{ address, silent } = {}, cluster] = [this.#hostOf(host), reading()?.cluster];
    if (address === undefined || cluster === undefined || silent !== undefined || this.#closed.signal.aborted)
      return undefined;
    const node = this.#nodes.get(host) ?? {
      address,
      login: open({ name: host, cluster, address, user }),
      result: notTried,
      triedAtMs: -Infinity,
    };
    this.#nodes.set(host, node);
    return node;
  }

  async #verify(host: HostName, node: Node): Promise<void> {
    node.verifying ??= this.#try(host, node).finally(() => {
      node.verifying = undefined;
    });
    await node.verifying;
  }

  async #try(host: HostName, node: Node): Promise<void> {
    const { clock, log } = this.#options;
    try {
      await node.login.verify(AbortSignal.any([this.#closed.signal, clock.deadline(limits.verifyMs)]));
      node.result = { state: "works", why: null, fix: null };
    } catch (error) {
      if (this.#nodes.get(host) !== node) return;
      if (node.result.state !== "failed") log.warn(`no packets are tested on ${host}: ${messageOf(error)}`);
      node.result = { state: "failed", why: messageOf(error), fix: hintOf(error) ?? null };
    }
    node.triedAtMs = clock.nowMs();
  }

  #close(host: HostName, { login }: Node): void {
    this.#nodes.delete(host);
    const closing = login.close().finally(() => this.#closing.delete(closing));
    this.#closing.add(closing);
  }
}
