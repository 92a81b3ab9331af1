/** Audit entries without hashes, as an upgrade from an old version finds them. */
import { expect, it } from "vitest";
import { systemClock } from "@trunkline/adapters";
import { ChainCheck } from "../audit-chain.ts";
import { run } from "../sql/access.ts";
import { sqlOf } from "../sql/tables.ts";
import { openStore } from "./open-store.ts";
import { storeLimits } from "../limits.ts";

it("adds old entries to the chain in several steps, and then new ones", async () => {
  const store = await openStore({ path: ":memory:", clock: systemClock });
  const old = Array.from({ length: 2 * storeLimits.auditChained + 50 }, (_, index) => ({
    at: "2026-01-01",
    actor: "ann",
    role: "admin",
    action: "hosts.add",
    subject: `h${index}`,
    status: 201,
    request_id: "r",
  }));
  await store.access.write(() => run(sqlOf.insertInto("audit").values(old)));
  const findings = async () => {
    const check = new ChainCheck();
    for (const record of await store.audit.since(0, storeLimits.auditRows)) check.add(record);
    return check.findings();
  };
  expect(await findings()).toMatchObject({ unchained: old.length, problems: [] });
  const entry = { actor: "ann", role: "admin", action: "hosts.remove", subject: "h1", status: 204 } as const;
  await store.audit.append({ ...entry, at: "2026-01-02", requestId: "r" });
  expect(await findings()).toMatchObject({ unchained: storeLimits.auditChained + 51, problems: [] });
  while (await store.audit.tidy(null));
  expect(await findings()).toMatchObject({ entries: old.length + 1, unchained: 0, problems: [] });
  // The number of returned rows is limited.
  await store.access.write(() => run(sqlOf.insertInto("audit").values([...old, ...old])));
  for (const page of [await store.audit.page(undefined, 1e6), await store.audit.since(0, 1e6)])
    expect(page).toHaveLength(storeLimits.auditRows);
  await store.close();
});
