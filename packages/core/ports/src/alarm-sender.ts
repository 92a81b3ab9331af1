import type { Alarm } from "@trunkline/model";

export interface AlarmSender {
  /** Channel name, such as `mail`. The store records sent notifications under this name. */
  readonly name: string;
  /**
   * `changes`: receives each new alarm and each ended alarm once. `state`: receives all active alarms repeatedly, and
   * treats missing alarms as ended.
   */
  readonly wants: "changes" | "state";
  /** Sends all alarms or none. @throws if the receiver did not accept them. The caller then retries. */
  send(notification: AlarmNotification, signal: AbortSignal): Promise<void>;
}

export interface AlarmNotification {
  readonly raised: readonly Alarm[];
  readonly ended: readonly Alarm[];
}
