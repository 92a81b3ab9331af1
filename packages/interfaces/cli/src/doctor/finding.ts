import { messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";
import { duration } from "../output/units.ts";

export const areas = ["machine", "state", "service", "hosts", "lab"] as const;

export type Area = (typeof areas)[number];

export type FindingState = "ok" | "degraded" | "missing" | "unknown";

export interface Finding {
  readonly area: Area;
  readonly name: string;
  readonly state: FindingState;
  readonly message: string;
  readonly isNeeded: boolean;
  readonly consequence?: string;
  readonly fix?: string;
}

export interface Question {
  readonly area: Area;
  readonly name: string;
  /** Replaces the usual timeout. */
  readonly timeoutMs?: number | undefined;
  readonly ask: (signal: AbortSignal) => Promise<readonly Finding[]>;
}

export async function askAll(questions: readonly Question[], deadlineMs: number): Promise<readonly Finding[]> {
  const answers = questions.map(async (question) => await answerTo(question, question.timeoutMs ?? deadlineMs));
  return (await Promise.all(answers)).flat();
}

export const lateText = (deadlineMs: number): string => `no answer within ${duration(deadlineMs)}`;

export const healthy = (findings: readonly Finding[]): boolean =>
  findings.every(({ state, isNeeded }) => state !== "missing" || !isNeeded);

async function answerTo({ area, name, ask }: Question, deadlineMs: number): Promise<readonly Finding[]> {
  const abortController = new AbortController();
  const unknown = (message: string): Finding => ({ area, name, state: "unknown", message, isNeeded: false });
  const timers: NodeJS.Timeout[] = [];
  const tooLate = new Promise<readonly Finding[]>((resolve) => {
    const late = lateText(deadlineMs);
    timers.push(
      setTimeout(() => {
        abortController.abort(new Error(late));
      }, deadlineMs),
      // A check may explain its own timeout. After a grace period, the check is abandoned.
      setTimeout(() => {
        resolve([unknown(late)]);
      }, deadlineMs + limits.doctorGraceMs),
    );
  });
  try {
    return await Promise.race([ask(abortController.signal), tooLate]);
  } catch (error) {
    return [unknown(`the check failed: ${messageOf(error)}`)];
  } finally {
    for (const timer of timers) clearTimeout(timer);
  }
}
