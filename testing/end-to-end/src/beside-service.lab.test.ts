/** Commands of root if the service runs as another user. Each command sees the service's unit in its own mount namespace. */
import { execFile } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { systemClock } from "@trunkline/adapters";
import { openStore } from "@trunkline/store";

const call = promisify(execFile);
const launcher = fileURLToPath(new URL("../../../trunkline", import.meta.url));
const nobodyUid = 65_534;

let folder: string;
let state: string;
let config: string;
let backup: string;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-beside-"));
  chmodSync(folder, 0o755);
  state = join(folder, "of the service");
  config = join(folder, "trunkline.yaml");
  backup = join(folder, "backup.db");
  mkdirSync(state, { mode: 0o700 });
  const store = await openStore({ path: join(state, "journal.db"), clock: systemClock });
  await store.close();
  for (const path of [state, ...readdirSync(state).map((name) => join(state, name))])
    chownSync(path, nobodyUid, nobodyUid);
  writeFileSync(config, "log: { level: info }\n");
  writeFileSync(
    join(folder, "trunkline.service"),
    `[Service]\nUser=nobodyUid\nEnvironment="TRUNKLINE_STATE=${state}"\nExecStart=/usr/bin/trunkline serve --config ${config}\n`,
  );
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

interface Output {
  readonly [field: string]: unknown;
  readonly findings?: readonly { readonly name: string; readonly message: string }[];
}

async function asRoot(...args: readonly string[]): Promise<Output> {
  const script = `mount -t tmpfs tmpfs /etc/systemd/system && cp "$1/trunkline.service" /etc/systemd/system && shift && exec "$@"`;
  const env = { PATH: process.env["PATH"], HOME: join(folder, "home of root"), TRUNKLINE_LAB_ROOT: folder };
  const line = ["-m", "sh", "-c", script, "sh", folder, launcher, ...args, "--json"];
  // A failed command also prints a JSON document, which contains the error.
  const { stdout } = await call("unshare", line, { env, timeout: 60_000 }).catch(
    (error: unknown) => error as { readonly stdout: string },
  );
  return JSON.parse(stdout) as Output;
}

it("root can back up and restore the store of the service, and the files keep their owner", async () => {
  const journal = join(state, "journal.db");
  chmodSync(journal, 0o640);
  expect(await asRoot("store", "backup", backup)).toEqual({ store: journal, file: backup });
  const restored = await asRoot("store", "restore", backup);
  expect(restored).toMatchObject({ store: journal, replaced: expect.stringContaining(journal) as string });
  expect(readdirSync(state).length).toBeGreaterThan(1);
  for (const name of readdirSync(state)) expect([name, statSync(join(state, name)).uid]).toEqual([name, nobodyUid]);
  expect(statSync(journal).mode & 0o777).toBe(0o640);
});

it("commands of root use the state folder of the service, unless --state names another one", async () => {
  const found = (output: Output): string | undefined => output.findings?.find(({ name }) => name === "folder")?.message;
  expect(found(await asRoot("doctor", "--config", config))).toBe(state);
  const other = join(folder, "other");
  expect(found(await asRoot("doctor", "--config", config, "--state", other))).toContain(other);
  expect(await asRoot("store", "backup", backup, "--state", other)).toMatchObject({
    error: { message: expect.stringContaining(other) as string },
  });
});

it("`trunkline doctor` reports files of root in the state folder of the service", async () => {
  chownSync(join(state, "journal.db"), 0, 0);
  const { findings } = await asRoot("doctor", "--config", config);
  expect(findings?.find(({ name }) => name === "owner")).toMatchObject({
    state: "missing",
    fix: expect.stringMatching(/^chown .*--reference=/) as string,
  });
});
