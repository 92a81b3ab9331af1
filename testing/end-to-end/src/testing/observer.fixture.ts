/**
 * Observes migrations through separate libvirt connections: how many of them leave and enter each host at the same time,
 * and which copies they start.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import {
  connect,
  isRemoteError,
  jobOperation,
  jobType,
  lifecycleDetail,
  listDomainsFlags,
  numberParam,
  remoteErrorCode,
} from "@trunkline/libvirt";
import type { Connection, Dom } from "@trunkline/libvirt";
import { hostsOf, uriOf } from "./second-opinion.fixture.ts";

/** Short enough to observe every job. A job takes at least a second. */
const pauseMs = 150;
/** libvirt may answer slowly while QEMU sends the last memory. */
const answerMs = 2_000;

export interface Observer {
  /** Maximum number of simultaneous migrations for each host and direction, such as "h1 in" and "h1 out". */
  readonly most: ReadonlyMap<string, number>;
  readonly polls: () => number;
  /** Copies that a migration started, such as "vm1 on h2". */
  readonly started: readonly string[];
  close(): Promise<void>;
}

type Path = "in" | "out";

export async function startObserver(lab: Lab): Promise<Observer> {
  const most = new Map<string, number>();
  const started: string[] = [];
  const end = new AbortController();
  let polls = 0;
  const watches = hostsOf(lab).map(async (host) => {
    const connection = await connect(uriOf(lab, host), {});
    connection.onEvent((event) => {
      if (event.kind !== "lifecycle") return;
      const copy = `${event.dom.name} on ${host}`;
      if (event.event === "started" && event.detail === lifecycleDetail.started.migrated) started.push(copy);
    });
    await connection.registerEvents(["lifecycle"]);
    const polling = (async () => {
      while (!end.signal.aborted) {
        const paths = await migrationsOf(connection);
        for (const path of ["in", "out"] as const) {
          const count = paths.filter((one) => one === path).length;
          most.set(`${host} ${path}`, Math.max(count, most.get(`${host} ${path}`) ?? 0));
        }
        polls += 1;
        await sleep(pauseMs);
      }
    })();
    return async () => {
      await polling;
      await connection.close();
    };
  });
  const closes = await Promise.all(watches);
  return {
    most,
    started,
    polls: () => polls,
    close: async () => {
      end.abort();
      await Promise.all(closes.map(async (close) => await close()));
    },
  };
}

async function migrationsOf(connection: Connection): Promise<readonly (Path | undefined)[]> {
  const question = { needResults: 1, flags: listDomainsFlags.active };
  const { domains } = await connection.call("connectListAllDomains", question);
  return await Promise.all(domains.map(async (dom) => await domainPathOf(connection, dom)));
}

async function domainPathOf(connection: Connection, dom: Dom): Promise<Path | undefined> {
  try {
    const { type, params } = await connection.call("domainGetJobStats", { dom, flags: 0 }, { timeoutMs: answerMs });
    const isLeaving = type !== jobType.none && numberParam(params, "operation") === jobOperation.migrationOut;
    return isLeaving ? "out" : undefined;
  } catch (error) {
    // libvirt 9.0 returns this error only for an incoming copy: "migration statistics are available only on the source host"
    // (qemu_driver.c, qemuDomainGetJobStatsInternal).
    return isRemoteError(error, remoteErrorCode.operationUnsupported) ? "in" : undefined;
  }
}
