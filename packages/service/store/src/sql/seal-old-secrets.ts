/**
 * Seals the secrets that versions before 0.5.0 stored in clear text. Needs the lease, because an older leader may write
 * more of them until its own lease ends. A crash leaves the table `unsealed_secrets`, and the next writer begins again.
 */
import { sql } from "kysely";
import { withSealedSecrets } from "@trunkline/config";
import type { VmId } from "@trunkline/model";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import { hasSecrets } from "./sealed-xml.ts";
import type { SqlStore } from "./sql-store.ts";
import { queryOf, sqlOf } from "./tables.ts";

export const markerTable = "unsealed_secrets";

/** @param erase removes the old rows from the files of the database. It returns false if it must be repeated. */
export async function sealOldSecrets(store: SqlStore<Access>, erase: () => Promise<boolean>): Promise<void> {
  const { access, intents, definitions, seals } = store;
  const settings = await intents.settings();
  const sealed = withSealedSecrets(settings, seals);
  if (sealed !== settings) await intents.putSettings(sealed);
  for (const { vm } of await definitions.list()) {
    const definition = await definitions.find(vm);
    if (definition !== undefined && hasSecrets(definition.xml)) await definitions.put([definition]);
  }
  for (const { vm } of await access.all(sqlOf.selectFrom("replaced_definition").select("vm").distinct()))
    for (const definition of await definitions.replaced(vm as VmId))
      if (hasSecrets(definition.xml)) await definitions.putReplaced(definition);
  if (await erase()) await access.write(() => run(queryOf(sql`drop table ${sql.table(markerTable)}`)));
}
