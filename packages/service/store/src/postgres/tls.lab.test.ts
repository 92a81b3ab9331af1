/** TLS to a PostgreSQL server: which certificates are accepted, and a renewal between two connections. */
import { chmodSync, chownSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeCertificates } from "../../../config/src/certificates.fixture.ts";
import { systemClock } from "@trunkline/adapters";
import { clientConfigOf } from "../../../config/src/database-address.ts";
import type { DatabaseAddress } from "../../../config/src/database-address.ts";
import { openPostgres } from "./open-postgres.ts";
import { freePort, startPostgres } from "./server.fixture.ts";
import type { PostgresServer } from "./server.fixture.ts";

const certificates = makeCertificates();
const otherAuthority = makeCertificates();
let server: PostgresServer;
let port: number;

beforeAll(async () => {
  const { certFile, keyFile } = certificates.sign("database", "IP:127.0.0.1");
  chmodSync(certificates.folder, 0o755);
  // PostgreSQL accepts a key file of its own user, or one of root that its group can read.
  if (process.getuid?.() === 0) chownSync(keyFile, 0, 65_534);
  chmodSync(keyFile, process.getuid?.() === 0 ? 0o640 : 0o600);
  const access = join(certificates.folder, "access.conf");
  writeFileSync(access, "local all all trust\nhostssl all all 127.0.0.1/32 cert\n");
  chmodSync(access, 0o644);
  port = await freePort();
  server = await startPostgres([
    "ssl=on",
    "listen_addresses='127.0.0.1'",
    `port=${port}`,
    `ssl_cert_file='${certFile}'`,
    `ssl_key_file='${keyFile}'`,
    `ssl_ca_file='${certificates.caFile}'`,
    `hba_file='${access}'`,
  ]);
  const admin = new pg.Client({ host: server.folder, port, user: "trunkline", database: "postgres" });
  await admin.connect();
  for (const user of ["ann", "bob"]) await admin.query(`create role ${user} superuser login`);
  await admin.end();
});
afterAll(async () => {
  await server.stop();
  certificates[Symbol.dispose]();
  otherAuthority[Symbol.dispose]();
});

/** Connects to the server. @returns the user name and the TLS version. */
async function connectAs(address: Omit<DatabaseAddress, "url">, query = "", host = "127.0.0.1"): Promise<unknown> {
  const url = `postgres://ann@${host}:${port}/postgres?${query}`;
  const client = new pg.Client(clientConfigOf({ url, ...address }));
  try {
    await client.connect();
    return (
      await client.query("select current_user as user, ssl, version from pg_stat_ssl where pid = pg_backend_pid()")
    ).rows[0];
  } finally {
    await client.end().catch(() => undefined);
  }
}

it("verifies the authority and the name of the server, and logs in with a client certificate", async () => {
  const ann = { caFile: certificates.caFile, ...filesOf("ann") };
  const found = { user: "ann", ssl: true, version: "TLSv1.3" };
  expect(await connectAs(ann, "sslmode=verify-full")).toEqual(found);
  await expect(connectAs(ann, "sslmode=verify-full", "localhost")).rejects.toThrow(/altnames|localhost/);
  expect(await connectAs(ann, "sslmode=verify-ca", "localhost")).toEqual(found);
  await expect(connectAs({ ...ann, caFile: otherAuthority.caFile }, "sslmode=verify-full")).rejects.toThrow(
    /certificate/,
  );
  await expect(connectAs({ ...ann, caFile: otherAuthority.caFile }, "sslmode=verify-ca")).rejects.toThrow(
    /certificate/,
  );
  await expect(connectAs({ caFile: certificates.caFile }, "sslmode=verify-full")).rejects.toThrow(/certificate/);
  await expect(connectAs({}, "sslmode=disable")).rejects.toThrow(/pg_hba/);
});

it("uses a renewed client certificate for new connections of the store", async () => {
  const place = filesOf("bob");
  const url = `postgres://ann@127.0.0.1:${port}/postgres?sslmode=verify-full`;
  const address = clientConfigOf({ url, caFile: certificates.caFile, ...place });
  // The certificate belongs to another user.
  await expect(openPostgres({ address, clock: systemClock })).rejects.toThrow(/authentication failed/);
  certificates.replace(place, filesOf("ann"));
  const store = await openPostgres({ address, clock: systemClock });
  expect(await store.accounts.users()).toEqual([]);
  writeFileSync(place.keyFile, "half written");
  await server.restart();
  expect(await store.accounts.users()).toEqual([]);
  await store.close();
});

function filesOf(user: string): { readonly certFile: string; readonly keyFile: string } {
  const { certFile, keyFile } = certificates.sign(user);
  return { certFile, keyFile };
}
