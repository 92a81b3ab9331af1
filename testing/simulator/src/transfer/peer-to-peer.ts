/**
 * A migration that the source's libvirt controls by itself. If it does not receive the target's answer to Finish, it
 * resumes the guest on the source, although the guest may run on the target. This is a defect of libvirt
 * (docs/contributors/state-machine.md, row 18), and is simulated on purpose.
 */
import type { Copy, Host } from "../host/host.ts";
import { pace } from "../limits.ts";
import { Migration } from "./migration.ts";
import type { MigrationOptions } from "./migration.ts";
import type { PeerListener } from "../host/shared-state.ts";

/**
 * Connection between two libvirt daemons. It closes at once if one of them dies, and after the keepalive timeout if one
 * does not answer.
 */
interface PeerLinkEvents {
  ownDaemonDied(): void;
  peerDaemonDied(): void;
  silent(): void;
}

class PeerLink implements PeerListener {
  readonly #source: Host;
  readonly #target: Host;
  readonly #events: PeerLinkEvents;
  #isClosed = false;
  #quietSinceMs: number | undefined;

  constructor(source: Host, target: Host, events: PeerLinkEvents) {
    this.#source = source;
    this.#target = target;
    this.#events = events;
    source.shared.peers.add(this);
  }

  get isUp(): boolean {
    const { name, shared, spec } = this.#source;
    return (
      shared.network.path(name, this.#target.name, spec.migration?.vlan)?.links.every((link) => link.isUp) === true
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#source.shared.peers.delete(this);
  }

  daemonDied(host: string): void {
    if (this.#isClosed) return;
    if (host === this.#source.name) this.#events.ownDaemonDied();
    else if (host === this.#target.name) this.#events.peerDaemonDied();
  }

  mayBeSilent(): void {
    if (this.#isClosed) return;
    if (this.#isHeard) {
      this.#quietSinceMs = undefined;
      return;
    }
    if (this.#quietSinceMs !== undefined) return;
    const { timers } = this.#source.shared;
    const sinceMs = timers.nowMs();
    this.#quietSinceMs = sinceMs;
    timers.after(pace.keepaliveMs, () => {
      if (this.#isHeard || this.#quietSinceMs !== sinceMs) this.#quietSinceMs = undefined;
      else if (!this.#isClosed) this.#events.silent();
    });
  }

  get #isHeard(): boolean {
    return this.isUp && this.#target.daemon !== "hung";
  }
}

/** @param done called once, unless the source's daemon dies, because a dead daemon does not answer. */
export function movePeerToPeer(
  copy: Copy,
  target: Host,
  options: MigrationOptions,
  done: (problem?: string) => void,
): void {
  const { host: source } = copy;
  const { timers } = source.shared;
  const migration = new Migration(copy, undefined, options);
  let isOver = false;

  const end = (problem?: string): void => {
    if (isOver) return;
    isOver = true;
    link.close();
    done(problem);
  };
  const fail = (why: string): void => {
    if (isOver) return;
    migration.failOnSource();
    migration.clearIncoming();
    end(why);
  };
  /** Runs the next step after this time, if the source's daemon is still alive. */
  const next = (ms: number, step: () => void): void => {
    timers.after(ms, () => {
      if (isOver) return;
      source.whenServing(step);
    });
  };
  const link = new PeerLink(source, target, {
    ownDaemonDied: () => {
      isOver = true;
      link.close();
      migration.clearIncoming();
    },
    peerDaemonDied: () => {
      next(pace.channelClosedMs, () => {
        fail(`operation failed: the connection to ${target.name} is closed`);
      });
    },
    silent: () => {
      migration.clearIncoming();
      if (migration.isMonitorHung) return;
      fail(`operation failed: keepalive of ${target.name} timed out`);
    },
  });

  next(pace.beginMs + pace.prepareMs, () => {
    const problem =
      target.answers && link.isUp
        ? target.refusal(...migration.arriving)
        : `unable to connect to the server at ${target.name}`;
    if (problem !== undefined) {
      fail(problem);
      return;
    }
    migration.prepare(target, undefined);
    migration.perform((trouble) => {
      if (trouble !== undefined) {
        fail(trouble);
        return;
      }
      sendFinish();
    });
  });

  function sendFinish(): void {
    next(pace.finishMs, () => {
      if (!link.isUp) {
        next(wireWaitMs, sendFinish);
        return;
      }
      target.whenServing(() => {
        if (isOver) return;
        const runs = migration.finish();
        next(pace.finishAnswerMs, () => {
          if (runs) sendConfirm();
          else fail("the target has no copy to run");
        });
      });
    });
  }

  function sendConfirm(): void {
    next(pace.confirmMs, () => {
      migration.confirm();
      end();
    });
  }
}

const wireWaitMs = 1_000;
