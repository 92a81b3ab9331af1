import type { Dom, ProcedureArgs, ProcedureName, ProcedureResult } from "@trunkline/libvirt";

export type Ask = <P extends ProcedureName>(procedure: P, args: ProcedureArgs<P>) => Promise<ProcedureResult<P>>;

export interface MonitorAnswer<T> {
  readonly return?: T;
  readonly error?: { readonly desc?: string };
}

export async function askMonitor<T>(
  ask: Ask,
  dom: Dom,
  execute: string,
  args?: Readonly<Record<string, number | string>>,
): Promise<MonitorAnswer<T>> {
  const command = JSON.stringify({ execute, arguments: args });
  const { result } = await ask("qemuDomainMonitorCommand", { dom, command, flags: 0 });
  return JSON.parse(result) as MonitorAnswer<T>;
}
