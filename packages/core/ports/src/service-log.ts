/** Messages for the operator's log. Details must be JSON-safe and contain no secrets. */
export interface ServiceLog {
  info(text: string, details?: Readonly<Record<string, unknown>>): void;
  warn(text: string, details?: Readonly<Record<string, unknown>>): void;
  readonly transition?: (text: string, details: Readonly<Record<string, unknown>>) => void;
  readonly call?: (text: string, details: Readonly<Record<string, unknown>>) => void;
}

export const silentLog: ServiceLog = { info: () => undefined, warn: () => undefined };
