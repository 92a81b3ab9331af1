/** Tests the Redfish adapter with the lab's Redfish service in one process, mainly which services the adapter trusts. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realWorld, systemClock } from "@trunkline/adapters";
import { REDFISH_SESSIONS_MAX, serveRedfish } from "@trunkline/lab";
import type { RedfishServer } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { RedfishAccess } from "@trunkline/model";
import type { PowerControl, World } from "@trunkline/ports";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { powerContract } from "@trunkline/contracts";

const never = new AbortController().signal;
const uuid = "4c4c4544-0042-4510-8054-b7c04f4a3232";
const host = hostName("kvm1");

let folder = "";
let server: RedfishServer;
const files = { certificate: "", key: "", password: "" };
const machine = { power: "on" as "on" | "off", questions: 0 };
type Resets = NonNullable<Parameters<typeof serveRedfish>[0]["allowedResets"]>;
const allResets: Resets = () => ["On", "GracefulShutdown", "ForceOff"];
let allowedResets = allResets;
let beforeAnswer: ((method: string) => void) | undefined;
const worlds: World[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-redfish-"));
  for (const name of ["certificate", "key", "password"] as const) files[name] = join(folder, name);
  writeFileSync(files.password, "geheim-7", { mode: 0o600 });
  issue(1);
  server = await serve(0);
});
afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true, force: true });
});
beforeEach(() => {
  machine.questions = 0;
});

afterEach(async () => {
  beforeAnswer = undefined;
  for (const world of worlds.splice(0)) await world.close();
});

async function serve(port: number): Promise<RedfishServer> {
  return await serveRedfish({
    name: host,
    uuid,
    files,
    port,
    allowedResets: (power) => allowedResets(power),
    beforeAnswer: async (method) => beforeAnswer?.(method),
    firmware: {
      get said() {
        machine.questions += 1;
        return machine.power;
      },
      order: (order) => {
        machine.power = order === "on" ? "on" : "off";
      },
    },
  });
}

/** Creates a certificate. @param days validity. With 0, the certificate has expired when it is used. */
function issue(days: number): void {
  const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=kvm1-bmc"];
  const request = join(folder, "request");
  execFileSync("openssl", ["req", "-new", ...kind, "-keyout", files.key, "-out", request], { stdio: "ignore" });
  const made = ["-in", request, "-signkey", files.key, "-out", files.certificate, "-days", String(days)];
  execFileSync("openssl", ["x509", "-req", ...made], { stdio: "ignore" });
}

const fingerprint = (): string => new X509Certificate(readFileSync(files.certificate)).fingerprint256;

const pinned = (): Pick<RedfishAccess, "fingerprint"> => ({ fingerprint: fingerprint() });

function control(change: Partial<RedfishAccess> = {}, trust = pinned()): PowerControl {
  const access: RedfishAccess = {
    method: "redfish",
    url: `https://127.0.0.1:${server.port}`,
    user: "trunkline",
    passwordFile: files.password,
    ...trust,
    ...change,
  };
  const hosts = [{ name: host, uri: "qemu+unix:///system?socket=/nowhere", power: [access] }];
  const world = realWorld({ hosts, switches: [], links: [], probes: [], services: [] });
  worlds.push(world);
  const [found] = world.power(host);
  if (found === undefined) throw new Error("the host has no power control");
  return found;
}

describe.each(["session", "basic"] as const)("a Redfish service, logged in by %s", (login) => {
  it.each(powerContract)("$duty", async ({ check }) => {
    const harness = {
      power: control({ login }),
      clock: systemClock,
      isOn: async () => machine.power === "on",
      silence: async () => await server.close(),
      restore: async () => {
        server = await serve(server.port);
      },
    };
    await expect(check(harness)).resolves.toBeUndefined();
  });
});

it("a Redfish service reports the UUID of its machine, and a different UUID must be in the inventory", async () => {
  expect(await control().read(never)).toEqual({ state: "on", machineUuid: uuid });
  expect(await control({ machineUuid: uuid }).read(never)).toEqual({ state: "on" });
  const stranger = control({ machineUuid: "00000000-0000-4000-8000-000000000001" });
  expect(await stranger.read(never)).toMatchObject({ state: "unknown" });
});

it("with a wrong password, the power state is unknown, orders are refused, and messages do not contain the password", async () => {
  const passwordFile = join(folder, "wrong");
  writeFileSync(passwordFile, "richtig-8", { mode: 0o600 });
  const power = control({ passwordFile });
  const reading = await power.read(never);
  expect(reading).toMatchObject({ state: "unknown" });
  expect(JSON.stringify(reading)).not.toContain("richtig-8");
  await expect(power.powerOff("cut", never)).rejects.toMatchObject({ code: "power.refused" });
  expect(machine.power).toBe("on");
});

it("a Redfish service with an unexpected or untrusted certificate gets no requests", async () => {
  for (const trust of [{ fingerprint: "00".repeat(32) }, {}]) {
    const power = control({}, trust);
    expect(await power.read(never)).toMatchObject({ state: "unknown", why: expect.stringContaining(fingerprint()) });
    await expect(power.powerOff("cut", never)).rejects.toMatchObject({ code: "power.untrusted" });
  }
  expect(machine).toEqual({ power: "on", questions: 0 });
});

it("a Redfish service with an expired certificate works if the fingerprint matches", async () => {
  issue(0);
  server.renewCertificate();
  await systemClock.sleep(1_100, never);
  await expect(control({}, {}).powerOff("cut", never)).rejects.toMatchObject({ code: "power.untrusted" });
  expect(machine).toEqual({ power: "on", questions: 0 });
  expect(await control().read(never)).toMatchObject({ state: "on" });
  issue(1);
  server.renewCertificate();
  expect(await control().read(never)).toMatchObject({ state: "on" });
});

it.each<readonly [string, Resets, readonly string[]]>([
  ["that only has a power button", () => ["On", "ForceOff", "PushPowerButton"], ["pass", "pass"]],
  [
    "that lists only orders for the current state",
    (power) => (power === "on" ? ["GracefulShutdown", "ForceOff"] : ["On"]),
    ["pass", "unknown"],
  ],
])("a host can be shut down and woken through a Redfish service %s", async (_, resets, severities) => {
  allowedResets = resets;
  try {
    const checks = await control().check(never, uuid);
    expect(checks.map(({ severity }) => severity)).toEqual(severities);
    await control().powerOff("shut-down", never);
    expect(machine.power).toBe("off");
    await control().powerOn(never);
    expect(machine.power).toBe("on");
  } finally {
    allowedResets = allResets;
  }
});

it("a Redfish service without a shutdown is rejected, and the power button is never used to cut the power", async () => {
  allowedResets = () => ["On", "PushPowerButton"];
  await expect(control().powerOff("cut", never)).rejects.toThrow("does not support ForceOff");
  allowedResets = () => ["On", "ForceOff"];
  const checks = await control().check(never, uuid);
  allowedResets = allResets;
  expect(checks).toMatchObject([{ severity: "pass" }, { severity: "block", fix: expect.stringContaining("ipmi") }]);
  expect(machine.power).toBe("on");
});

it("a Redfish service can be reached through a command, and a silent command can be cancelled", async () => {
  const relay = 'exec 3<>"/dev/tcp/$1/$2"; cat <&3 & cat >&3; kill $!';
  const through = (script: string): PowerControl => control({ via: ["bash", "-c", script] });
  expect(await through(relay).read(never)).toMatchObject({ state: "on" });
  // An unhandled error of the connection would end this process.
  await expect(through("exec sleep 60").read(AbortSignal.timeout(300))).rejects.toThrow("attempt was cancelled");
  await systemClock.sleep(200, never);
});

describe("a Redfish service with few sessions", () => {
  function requests(onLogin?: () => void): string[] {
    const methods: string[] = [];
    beforeAnswer = (method) => {
      methods.push(method);
      if (method === "POST") onLogin?.();
    };
    return methods;
  }
  afterEach(() => {
    machine.power = "on";
  });

  it("gets one login from all callers, one request for a reading, two for a power cut, and a logout", async () => {
    const [methods, power] = [requests(), control()];
    await Promise.all([power.read(never), power.read(never, "watts")]);
    expect(methods.splice(0).filter((method) => method !== "GET")).toEqual(["POST"]);
    await worlds[0]?.power(host)[0]?.powerOff("cut", never);
    expect(await power.read(never)).toMatchObject({ state: "off" });
    await worlds[0]?.close();
    expect(methods).toEqual(["GET", "POST", "GET", "DELETE"]);
  });

  it.each(["read", "check"] as const)("loses no session if %s is aborted during the login", async (call) => {
    const caller = new AbortController();
    const methods = requests(() => caller.abort());
    const power = control();
    await power[call](caller.signal).catch(() => undefined);
    await worlds[0]?.close();
    expect(methods).toEqual(["GET", "POST", "DELETE"]);
  });

  it("cuts the power after it has forgotten the session", async () => {
    const power = control();
    await power.read(never);
    await server.close();
    server = await serve(server.port);
    await power.powerOff("cut", never);
    expect(machine.power).toBe("off");
  });

  it("cuts the power while other programs have all sessions", async () => {
    for (let other = 0; other < REDFISH_SESSIONS_MAX; other += 1) await control().read(never);
    await control().powerOff("cut", never);
    expect(machine.power).toBe("off");
  });
});
