/** Consoles over real WebSockets: rights, data, end and audit log. */
import { once } from "node:events";
import { afterEach, expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { TrunklineError } from "@trunkline/model";
import { listen } from "./listen.ts";
import { bearer, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
let url = "";
const open = async (): Promise<void> => {
  service = await startService();
  url = await listen(service.app, { host: "127.0.0.1", port: 0 });
};
afterEach(async () => await service[Symbol.asyncDispose]());

const runningVm = () => service.cluster.vm("vm-00001");

const openConsole = (kind: string, headers: Record<string, string>): WebSocket => {
  const vm = runningVm();
  return new WebSocket(`${url.replace("http", "ws")}/api/v1/vms/${vm.id}/console?kind=${kind}`, { headers });
};

/** Returns the first message, or the reason why the console was not opened. */
async function statusOf(socket: WebSocket): Promise<string> {
  return await new Promise((resolve) => {
    socket.once("unexpected-response", (_, response) => resolve(`refused with ${response.statusCode}`));
    socket.once("message", (data: Buffer) => resolve(data.toString()));
    socket.once("error", (error) => resolve(error.message));
  });
}

const subjects = async (): Promise<readonly string[]> =>
  (await service.store.audit.page(undefined, 10)).map(
    ({ actor, action, subject, status }) => `${actor} ${action} ${subject.split(" ").slice(1, 3).join(" ")} ${status}`,
  );

test("an operator can use the serial console, and the audit log contains its opening and closing", async () => {
  await open();
  const socket = openConsole("serial", bearer(service.tokens.operator));
  expect(await statusOf(socket)).toBe('{"state":"open"}');
  let screen = "";
  socket.on("message", (data: Buffer) => (screen += data.toString()));
  socket.send(Buffer.from("root"));
  await expect.poll(() => screen).toMatch(/root$/);
  socket.close();
  await expect
    .poll(subjects)
    .toEqual(["the-operator vms.console serial closed 200", "the-operator vms.console serial opened 200"]);
});

test("the audit log contains the name and UUID of the VM", async () => {
  await open();
  const vm = runningVm();
  const socket = openConsole("serial", bearer(service.tokens.operator));
  await statusOf(socket);
  socket.close();
  const url = `/api/v1/vms/${vm.id}/power`;
  const answer = await service.app.inject({
    method: "POST",
    url,
    headers: bearer(service.tokens.operator),
    payload: { action: "reboot" },
  });
  expect(answer.statusCode).toBe(200);
  const log = await service.app.inject({ url: "/api/v1/audit", headers: bearer(service.tokens.admin) });
  const { items } = log.json<{ readonly items: readonly { readonly action: string; readonly subject: string }[] }>();
  for (const action of ["vms.console", "vms.power"])
    expect(items.find((each) => each.action === action)).toMatchObject({
      subject: expect.stringContaining(vm.id),
      vms: [{ id: vm.id, name: vm.name }],
    });
});

test("viewers and unknown clients get no console, and the attempt is recorded", async () => {
  await open();
  expect(await statusOf(openConsole("serial", bearer(service.tokens.viewer)))).toBe("refused with 403");
  expect(await statusOf(openConsole("serial", {}))).toBe("refused with 401");
  expect(await subjects()).toContainEqual(expect.stringMatching(/^the-viewer vms.console .*403$/));
});

test("refuses a console that the VM does not have, with a hint", async () => {
  await open();
  // Every simulated VM has a screen.
  const none = new TrunklineError("console.none", "vm-00001 has no VNC screen");
  vi.spyOn(service.controller.vms, "openConsole").mockRejectedValueOnce(none);
  const refusal = JSON.parse(await statusOf(openConsole("vnc", bearer(service.tokens.operator)))) as unknown;
  expect(refusal).toMatchObject({ state: "refused", problem: { code: "console.none", status: 409 } });
});

test("a console closes when the token or login that opened it is revoked", async () => {
  await open();
  const socket = openConsole("serial", bearer(service.tokens.operator));
  await statusOf(socket);
  const ended = once(socket, "close");
  const headers = { ...bearer(service.tokens.admin), "idempotency-key": "one" };
  await service.app.inject({ method: "DELETE", url: "/api/v1/tokens/the-operator", headers });
  expect((await ended)[0]).toBe(4001);
});

test("another site cannot open a console with the cookie of a logged-in user", async () => {
  await open();
  const login = await service.app.inject({
    method: "POST",
    url: "/api/v1/login/token",
    payload: { token: service.tokens.operator },
  });
  const cookie = String(login.headers["set-cookie"]).split(";")[0] ?? "";
  expect(cookie).not.toBe("");
  expect(await statusOf(openConsole("serial", { cookie, origin: "https://elsewhere.example" }))).toBe(
    "refused with 403",
  );
  const own = openConsole("serial", { cookie, origin: url });
  expect(await statusOf(own)).toBe('{"state":"open"}');
});

test("refuses a console request without WebSocket", async () => {
  await open();
  const vm = runningVm();
  const headers = bearer(service.tokens.operator);
  const answer = await service.app.inject({ url: `/api/v1/vms/${vm.id}/console`, headers });
  expect([answer.statusCode, answer.json()]).toMatchObject([400, { code: "request.invalid" }]);
});
