/**
 * A new leader parses the XML of every VM, which takes up to 2 ms each. This work gets a small part of each turn of the
 * event loop, so that migrations, surveys and the leader's lease do not wait for it. In an idle process, it has no delay.
 */
import { EventLoopShare } from "../system/event-loop-share.ts";

const limits = { vmsPerTurn: 4 } as const;

const share = new EventLoopShare(limits.vmsPerTurn);

/** Resolves when background work may parse the XML of one VM. */
export const backgroundTurn = async (): Promise<void> => await share.begin();
