/**
 * Measures the controller's share of the downtime. The guest is paused from the last copy pass until the target
 * receives Finish, so the time between the reply to Perform and sending Finish depends on the controller. Measured with
 * a wrapper around the controller's ports.
 */
import { assert } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";

export interface OwnShare {
  /** Time from the reply to Perform to sending Finish. The guest is paused. */
  readonly performToFinishMs: number;
  /** Time from the reply to Finish to sending Confirm. The guest is running. */
  readonly finishToConfirmMs: number;
  readonly appendsMs: readonly number[];
}

type Moment = "performed" | "finishing" | "finished" | "confirming";

export class ShareClock {
  readonly #moments = new Map<Moment, number>();
  #appendsMs: number[] = [];

  begin(): void {
    this.#moments.clear();
    this.#appendsMs = [];
  }

  end(): OwnShare {
    return {
      performToFinishMs: this.#between("performed", "finishing"),
      finishToConfirmMs: this.#between("finished", "confirming"),
      appendsMs: this.#appendsMs,
    };
  }

  around(journal: Journal): Journal {
    return {
      readOnly: journal.readOnly,
      addMove: async (request, state) => await journal.addMove(request, state),
      append: async (id, event, state) => {
        const startedMs = performance.now();
        await journal.append(id, event, state);
        this.#appendsMs.push(performance.now() - startedMs);
      },
      amend: async (id, request) => await journal.amend(id, request),
      pageMoves: async (page) => await journal.pageMoves(page),
      addReport: async (id, report) => await journal.addReport(id, report),
      addEffect: async (id, effect) => await journal.addEffect(id, effect),
      listMoves: async (limit) => await journal.listMoves(limit),
      findMove: async (id) => await journal.findMove(id),
      transitions: async (id) => await journal.transitions(id),
      unreported: async () => await journal.unreported(),
      unfinished: async () => await journal.unfinished(),
      carried: async () => await journal.carried(),
      putCarried: async (descriptions) => await journal.putCarried(descriptions),
      removeCarried: async (id) => await journal.removeCarried(id),
      close: async () => await journal.close(),
    };
  }

  aroundTransfers(world: World): World {
    return {
      ...world,
      openTransfer: async (source, target, options, signal) => {
        const transfer = await world.openTransfer(source, target, options, signal);
        return {
          begin: async (until) => await transfer.begin(until),
          prepare: async (until) => await transfer.prepare(until),
          perform: async (until) => {
            await transfer.perform(until);
            this.#mark("performed");
          },
          permit: async (until) => await transfer.permit(until),
          startPostCopy: async (until) => await transfer.startPostCopy(until),
          finish: async (until) => {
            this.#mark("finishing");
            await transfer.finish(until);
            this.#mark("finished");
          },
          confirm: async (until) => {
            this.#mark("confirming");
            await transfer.confirm(until);
          },
          performPeerToPeer: async (until) => await transfer.performPeerToPeer(until),
          encryption: () => transfer.encryption(),
          unwind: async (until) => await transfer.unwind(until),
          dropTarget: async () => await transfer.dropTarget(),
          resumeSource: async (until) => await transfer.resumeSource(until),
          releaseSource: async (until) => await transfer.releaseSource(until),
          close: async () => await transfer.close(),
        };
      },
    };
  }

  #mark(moment: Moment): void {
    this.#moments.set(moment, performance.now());
  }

  #between(from: Moment, until: Moment): number {
    const [begun, ended] = [this.#moments.get(from), this.#moments.get(until)];
    assert(begun !== undefined && ended !== undefined, "a completed move went through all its phases");
    return ended - begun;
  }
}
