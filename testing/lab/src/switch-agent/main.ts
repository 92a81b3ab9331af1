/**
 * `main.ts CONFIGURATION`: provides a switch's bridge tables to snmpd with the `pass_persist` protocol (snmpd.conf(5)).
 * A request has a line with the command and a line with the OID. The reply has three lines, or is NONE. snmpd starts
 * and ends this program.
 */
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { z } from "zod";
import { bridgeRows, compareOids } from "./bridge-mib.ts";
import type { Row } from "./bridge-mib.ts";
import { readBridge, sourceSchema } from "./bridge-state.ts";

const configurationSchema = z.object({
  source: sourceSchema,
  vlans: z.array(z.object({ id: z.int(), name: z.string() })),
});

/** Cache lifetime. An SNMP walk requests the rows one by one. */
const freshMs = 1_000;

const [, , file = ""] = process.argv;
const { source, vlans } = configurationSchema.parse(JSON.parse(readFileSync(file, "utf8")));
const names = new Map(vlans.map(({ id, name }) => [id, name]));
let rows: readonly Row[] = [];
let readAt = -Infinity;

async function rowsNow(): Promise<readonly Row[]> {
  if (performance.now() - readAt > freshMs) {
    rows = bridgeRows(await readBridge(source), names);
    readAt = performance.now();
  }
  return rows;
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const next = async (): Promise<string | undefined> => {
  const { done, value } = await lines.next();
  return done === true ? undefined : value;
};

for (let verb = await next(); verb !== undefined; verb = await next()) {
  if (verb === "PING") {
    process.stdout.write("PONG\n");
    continue;
  }
  const oidParts = ((await next()) ?? "").split(".").filter(Boolean).map(Number);
  const all = verb === "get" || verb === "getnext" ? await rowsNow() : [];
  const found = all.find(({ oid }) =>
    verb === "get" ? compareOids(oid, oidParts) === 0 : compareOids(oid, oidParts) > 0,
  );
  process.stdout.write(found === undefined ? "NONE\n" : `.${found.oid.join(".")}\n${found.type}\n${found.value}\n`);
}
