import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { addressProblem, clientConfigOf } from "./database-address.ts";

it("requires a certificate from remote database servers, but not for sockets or this machine", () => {
  const from = (url: string) => clientConfigOf({ url });
  expect(from("postgres://ann@db.example.org:6432/trunk%20line")).toEqual({
    host: "db.example.org",
    port: 6432,
    database: "trunk line",
    user: "ann",
    ssl: {},
  });
  expect(from("postgres:///trunkline?host=/run/postgresql")).toMatchObject({ host: "/run/postgresql", ssl: false });
  expect(from("postgresql://[::1]/t")).toMatchObject({ host: "::1", port: 5432, ssl: false });
  expect(from("postgres://db/t?sslmode=disable")).toMatchObject({ ssl: false });
  expect(from("postgres://localhost/t?sslmode=verify-full")).toMatchObject({ ssl: {} });
});

it("accepts the same socket addresses as psql", () => {
  const socket = { host: "/run/my+sql dir", port: 5433, database: "trunk", user: "ann", ssl: false };
  for (const url of [
    "postgresql://ann@/trunk?host=/run/my+sql%20dir&port=5433",
    "postgres://ann@localhost:5433/trunk?host=/run/my+sql%20dir",
    "postgres://ann@%2Frun%2Fmy+sql%20dir:5433/trunk",
    "postgresql:///trunk?host=%2Frun%2Fmy%2Bsql%20dir&port=5433&user=ann",
    "postgresql://?host=/run/my+sql%20dir&port=5433&user=ann&dbname=trunk",
    "host='/run/my+sql dir' port=5433 user = ann dbname=trunk",
  ])
    expect([url, clientConfigOf({ url }, {})]).toEqual([url, socket]);
  const { user: _, ...unnamed } = socket;
  const environment = { PGHOST: socket.host, PGPORT: "5433" };
  expect(clientConfigOf({ url: "postgres:///trunk" }, environment)).toEqual(unnamed);
  expect(clientConfigOf({ url: "postgres://db/trunk" }, environment)).toMatchObject({ host: "db", port: 5433 });
});

it("reports what is wrong with a database address", () => {
  expect(addressProblem("postgres://a:b@/t")).toContain("passwordFile");
  expect(addressProblem("host=db password=b dbname=t")).toContain("passwordFile");
  expect(addressProblem("postgres://db/t?sslrootcert=/ca.pem")).toContain("store.caFile");
  expect(addressProblem("postgres://db/t?colour=red")).toContain("supported parameters: host");
  expect(addressProblem("postgres://a,b/t")).toContain("several servers");
  expect(addressProblem("postgres://db:99999/t")).toContain("invalid port");
  for (const url of ["mysql://db/t", "postgres://db/t%", "db", "", "host=db dbname='t"])
    expect([url, addressProblem(url)]).toEqual([url, expect.stringContaining("expected an address")]);
});

it("reads the password and the CA certificate from files, and names an unreadable file", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-address-"));
  try {
    const [passwordFile, caFile] = [join(folder, "password"), join(folder, "ca.pem")];
    writeFileSync(passwordFile, "secret\n");
    writeFileSync(caFile, "PEM\n");
    expect(clientConfigOf({ url: "postgres://db/t", passwordFile, caFile })).toMatchObject({
      password: "secret",
      ssl: { ca: "PEM" },
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
  expect(() => clientConfigOf({ url: "postgres://db/t", passwordFile: "/none/such" })).toThrow("/none/such");
});
