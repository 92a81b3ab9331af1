import { expect, it } from "vitest";
import { LiveConfig } from "./live-config.ts";
import type { Settings } from "./live-config.ts";
import { parseConfig } from "./read-config.ts";
import { Seals } from "./sealed-secrets.ts";

const ownSeals = new Seals();

async function openConfig(file = "", keysInFile: readonly string[] = [], stored: Settings = {}, seals = ownSeals) {
  let storedSettings = stored;
  const store = {
    settings: async () => storedSettings,
    putSettings: async (settings: Settings) => {
      storedSettings = settings;
    },
  };
  const config = await LiveConfig.open(parseConfig(file, "trunkline.yaml"), new Set(keysInFile), store, seals);
  return { config, storedSettings: () => storedSettings };
}

it("a changed setting applies immediately and is stored", async () => {
  const { config, storedSettings } = await openConfig();
  const { balance } = config;
  expect(balance.automation).toBe("manual");
  expect(await config.change("balance.automation", "full")).toMatchObject({
    value: "full",
    from: "stored",
    isChangeable: true,
  });
  expect(balance.automation).toBe("full");
  expect({ ...balance }.automation).toBe("full");
  expect(storedSettings()).toEqual({ "balance.automation": "full" });
  await config.change("balance.automation", null);
  expect(balance.automation).toBe("manual");
  expect(storedSettings()).toEqual({});
});

it("a setting in the configuration file takes precedence over a stored one, and cannot be changed", async () => {
  const keysInFile = ["balance.threshold"];
  const { config } = await openConfig("balance: { threshold: 2 }", keysInFile, {
    "balance.threshold": 5,
    "power.minHosts": 3,
  });
  expect(config.balance.threshold).toBe(2);
  expect(config.power.minHosts).toBe(3);
  expect(config.list().find(({ path }) => path === "balance.threshold")).toMatchObject({
    from: "file",
    isChangeable: false,
  });
  await expect(config.change("balance.threshold", 4)).rejects.toMatchObject({ code: "setting.fixed" });
});

it("an invalid value changes nothing, and the message explains the valid ones", async () => {
  const { config, storedSettings } = await openConfig();
  await expect(config.change("balance.automation", "always")).rejects.toThrow("expected one of manual, partial, full");
  await expect(config.change("power.timeZone", "Europe/Brussel")).rejects.toThrow("did you mean Europe/Brussels?");
  await expect(config.change("listen.port", 1)).rejects.toMatchObject({ code: "setting.fixed" });
  expect(config.balance.automation).toBe("manual");
  expect(storedSettings()).toEqual({});
});

it("a stored setting that is no longer valid is ignored, but others are kept", async () => {
  const { config } = await openConfig("", [], { "balance.automation": "sometimes", "balance.maxMoves": 7 });
  expect(config.balance).toMatchObject({ automation: "manual", maxMoves: 7 });
});

const mail = { server: "smtps://ops@mail.test:465", from: "trunkline@mail.test", to: ["anna@mail.test"] };

it("stores the mail settings of alarms together, and keeps the password for the same server and user only", async () => {
  const { config, storedSettings } = await openConfig("", [], { "balance.maxMoves": 7 });
  await config.changeMail({ ...mail, password: "hush-4711" });
  expect(config.storedMail).toEqual({ ...mail, password: "hush-4711" });
  expect(JSON.stringify(config.list())).not.toContain("hush-4711");
  await config.changeMail({ ...mail, to: ["ben@mail.test"] });
  expect(config.storedMail).toMatchObject({ to: ["ben@mail.test"], password: "hush-4711" });
  const { config: restarted } = await openConfig("", [], storedSettings());
  expect(restarted.storedMail).toMatchObject({ to: ["ben@mail.test"], password: "hush-4711" });
  await config.changeMail({ ...mail, server: "smtps://ops@other.test:465" });
  expect(config.storedMail?.password).toBeUndefined();
  await config.changeMail(null);
  expect(config.storedMail).toBeUndefined();
  expect(storedSettings()).toEqual({ "balance.maxMoves": 7 });
});

it("refuses mail settings that cannot work, and those of the configuration file", async () => {
  const { config, storedSettings } = await openConfig();
  await expect(config.changeMail({ ...mail, to: [] })).rejects.toMatchObject({ code: "setting.invalid" });
  await expect(config.changeMail({ ...mail, server: "smtp://ops:secret@mail.test" })).rejects.toThrow("password");
  expect(storedSettings()).toEqual({});
  const file = "alarms: { mail: { server: 'smtp://file.test', from: a@file.test, to: [b@file.test] } }";
  const { config: fixed } = await openConfig(file, ["alarms.mail.server"], { "alarms.mail.server": mail.server });
  expect(fixed.storedMail).toBeUndefined();
  await expect(fixed.changeMail(mail)).rejects.toMatchObject({ code: "setting.fixed" });
});

it("accepts units and the level automatic, in changes and in the file", async () => {
  const { config } = await openConfig("power: { sleepWindowMs: 1.5h }");
  await config.change("alarms.hostCpuRatio", "80%");
  await config.change("balance.automation", "automatic");
  await config.change("updates.hours", ["sat 02:00-06:00"]);
  expect([
    config.power.sleepWindowMs,
    config.alarms.hostCpuRatio,
    config.balance.automation,
    config.updates.hours,
  ]).toEqual([5_400_000, 0.8, "full", ["sat 02:00-06:00"]]);
  await expect(config.change("alarms.holdMs", "5 weeks")).rejects.toMatchObject({ code: "setting.invalid" });
});

it("a stored webhook survives a restart, gives its token to no other address, and yields to the file", async () => {
  const stored = { "alarms.webhook.url": "https://a.example.org", "alarms.webhook.token": "t" };
  const { config } = await openConfig("", [], stored);
  expect(config.storedWebhook).toEqual({ url: "https://a.example.org", token: "t" });
  await config.changeWebhook({ url: "https://b.example.org" });
  expect(config.storedWebhook).toEqual({ url: "https://b.example.org" });
  const fixed = await openConfig("alarms: { webhook: { url: 'https://c.example.org' } }", [], stored);
  expect(fixed.config.storedWebhook).toBeUndefined();
  await expect(fixed.config.changeWebhook(null)).rejects.toMatchObject({ code: "setting.fixed" });
});

it("stores secrets only sealed, and keeps those that it cannot decrypt", async () => {
  const { config, storedSettings } = await openConfig();
  const webhook = { url: "https://a.example.org/hush-path", token: "hush-token" };
  await config.changeMail({ ...mail, password: "hush-4711" });
  await config.changeWebhook(webhook);
  expect(JSON.stringify(storedSettings())).not.toContain("hush-");
  const keyless = await openConfig("", [], storedSettings(), new Seals());
  expect([keyless.config.storedMail, keyless.config.storedWebhook]).toEqual([mail, undefined]);
  await keyless.config.change("balance.maxMoves", 7);
  const { config: again } = await openConfig("", [], keyless.storedSettings());
  expect([again.storedMail?.password, again.storedWebhook]).toEqual(["hush-4711", webhook]);
  const redirected = await openConfig("", [], { ...storedSettings(), "alarms.mail.server": "smtps://ops@other.test" });
  expect(redirected.config.storedMail?.password).toBeUndefined();
});

it("takes one entry of a list without brackets", async () => {
  const { config } = await openConfig();
  expect(await config.change("network.capacities", "sw1/eth48=1G")).toMatchObject({ value: ["sw1/eth48=1G"] });
});

it("does not send the user to the configuration file for a setting that does not exist", async () => {
  const { config } = await openConfig();
  await expect(config.change("standby.automation", "manual")).rejects.toMatchObject({
    message: "there is no setting standby.automation",
    hint: expect.stringMatching(/^These settings.*power\.automation/),
  });
});
