/** The Ansible play of docs/reference/integration.md, on a host of a simulated cluster. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { isInstalled } from "./testing/is-installed.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const play = join(import.meta.dirname, "../../../ops/examples/maintenance.yaml");
const reason = `ansible-playbook is ${isInstalled("ansible-playbook") ? "" : "not "}installed`;

describe.skipIf(!isInstalled("ansible-playbook"))(`the play (${reason})`, () => {
  let folder: string;
  let service: RunningService;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "trunkline-play-"));
    service = await startService({ state: join(folder, "state"), args: ["--simulated"] });
  });
  afterAll(async () => {
    await service.stopped();
    rmSync(folder, { recursive: true });
  });

  /** @returns how many tasks changed something. */
  const played = async (...tags: readonly string[]): Promise<number> => {
    const token = readFileSync(join(folder, "state/simulated/local-token"), "utf8").trim();
    const { stdout } = await promisify(execFile)(
      "ansible-playbook",
      ["-i", "ada,", "-e", `trunkline_url=${service.url}`, ...tags, play],
      { env: { ...process.env, HOME: folder, TRUNKLINE_TOKEN: token, ANSIBLE_NOCOLOR: "1" } },
    );
    return Number(/^ada +: .*changed=(\d+)/m.exec(stdout)?.[1]);
  };
  const ada = async () => {
    const { maintenance } = await service.client.call("maintenance.show", service.host("ada"), service.asked());
    const { items } = await service.client.call(
      "vms.list",
      { query: { host: hostName("ada"), power: "running" } },
      service.asked(),
    );
    return { maintenance, running: items.length };
  };

  it("empties a host and ends maintenance; a repetition changes nothing", async () => {
    expect((await ada()).running).toBeGreaterThan(0);
    expect(await played("--tags", "enter")).toBe(1);
    expect(await ada()).toEqual({ maintenance: "in", running: 0 });
    expect(await played("--tags", "enter")).toBe(0);
    expect(await played("--tags", "exit")).toBe(1);
    expect((await ada()).maintenance).toBe("no");
    expect(await played("--tags", "exit")).toBe(0);
    expect(await played("--skip-tags", "upgrade")).toBe(2);
    expect((await ada()).maintenance).toBe("no");
  });
});
