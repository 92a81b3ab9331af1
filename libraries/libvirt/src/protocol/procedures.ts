/**
 * All procedures that this client can call. libvirt never changes existing numbers and layouts, so the table fits all
 * versions. Old hosts answer unknown procedures with `remoteErrorCode.noSupport`, `.operationUnsupported` or
 * `.argumentUnsupported`.
 */
import type { Decoded } from "../xdr/codec.ts";
import type { Procedure } from "./procedure.ts";
import { connectProcedures } from "./procedures/connect.ts";
import { domainProcedures } from "./procedures/domain.ts";
import { inventoryProcedures } from "./procedures/inventory.ts";
import { migrationProcedures } from "./procedures/migration.ts";

export const procedures = {
  ...connectProcedures,
  ...domainProcedures,
  ...migrationProcedures,
  ...inventoryProcedures,
};

export type ProcedureName = keyof typeof procedures;
export type ProcedureArgs<P extends ProcedureName> = Decoded<(typeof procedures)[P]["args"]>;
export type ProcedureResult<P extends ProcedureName> = Decoded<(typeof procedures)[P]["result"]>;

export function procedureOf<P extends ProcedureName>(name: P): Procedure<ProcedureArgs<P>, ProcedureResult<P>> {
  return procedures[name] as Procedure<unknown, unknown> as Procedure<ProcedureArgs<P>, ProcedureResult<P>>;
}
