import { expect, it } from "vitest";
import { runWithController } from "../../access/fake-controller.fixture.ts";

async function set(line: string) {
  const sent: unknown[] = [];
  const keep = (request: string, body: string): void => void sent.push([request, JSON.parse(body)]);
  return { ...(await runWithController(["host", "set", "kvm1", ...line.split(" ")], keep, 204)), sent };
}

it.each([
  ["--connections 1 --max-downtime 1.5s --concurrent 3", { connections: 1, maxDowntimeMs: 1_500, concurrent: 3 }],
  ["--connections 0 --max-downtime 0 --concurrent 0", { connections: 0, maxDowntimeMs: 0, concurrent: 0 }],
  ["--memory 262144 --cpu-threads 60", { memoryMiB: 262_144, cpuThreads: 60 }],
  ["--peer-uri qemu+tls://kvm1/system --concurrent 2", { peerUri: "qemu+tls://kvm1/system", concurrent: 2 }],
  ["--peer-uri=", { peerUri: "" }],
])("host set %s sends only these settings", async (line, body) => {
  expect(await set(line)).toEqual({
    exitCode: 0,
    output: "the next plans and migrations use the new settings of kvm1\n",
    sent: [["POST /api/v1/hosts/kvm1/migration-settings", body]],
  });
});

it("host set warns of several connections", async () => {
  expect((await set("--connections 4")).output).toContain("a VM can crash");
});

it.each(["--verbose", "--memory lots", "--concurrent 1.5", "--max-downtime soon", "--memory 1 --network a=b"])(
  "host set %s is refused before any request",
  async (line) => {
    expect(await set(line)).toMatchObject({ exitCode: 2, sent: [] });
  },
);
