import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { chooseFolder, serviceFolder } from "./installed-service.ts";
import type { Folders } from "./installed-service.ts";
import { serviceIn } from "./systemd-unit.ts";

const unit = readFileSync(new URL("../../../../../ops/trunkline.service", import.meta.url), "utf8");
const none = (): string => "";

it("the state folder is read from the original systemd unit and from edited ones", async () => {
  expect(await serviceFolder(serviceIn(unit, none))).toBe("/var/lib/trunkline");
  const edited = `${unit}
[Service]
# Environment=TRUNKLINE_STATE=/commented
Environment="TRUNKLINE_STATE=/srv/with space" \\
  OTHER='x y'`;
  expect(await serviceFolder(serviceIn(edited, none))).toBe("/srv/with space");
  const byOption = `${unit}\n[Service]\nExecStart=\nExecStart=-/usr/bin/trunkline serve --state=%S/other`;
  expect(await serviceFolder(serviceIn(byOption, none))).toBe("/var/lib/other");
  const byFile = `${unit}\n[Service]\nEnvironment=\nEnvironmentFile=-/etc/default/trunkline`;
  expect(await serviceFolder(serviceIn(byFile, () => '# here\nTRUNKLINE_STATE="/srv/named"\n'))).toBe("/srv/named");
  expect(await serviceFolder(serviceIn("[Service]\nExecStart=/bin/true", none))).toBeUndefined();
  expect(serviceIn("", none)).toBeUndefined();
});

const folders = (changes: Partial<Folders> & { readonly stores?: readonly string[] } = {}): Folders => ({
  own: "/own",
  service: "/service",
  hasStore: (folder) => (changes.stores ?? []).includes(folder),
  mayUse: () => true,
  isServiceEnabled: false,
  isServiceMeant: false,
  ...changes,
});

it("commands use the store of the service if the user has none, and `store` commands always use the store of an active service", () => {
  expect(chooseFolder("vm list", folders({ stores: ["/service"] }))).toBe("/service");
  expect(chooseFolder("vm list", folders({ stores: ["/service", "/own"] }))).toBeUndefined();
  expect(chooseFolder("vm list", folders())).toBeUndefined();
  expect(chooseFolder("doctor", folders({ stores: ["/own"], isServiceMeant: true }))).toBe("/service");
  expect(chooseFolder("store backup", folders({ stores: ["/service", "/own"] }))).toBe("/service");
  expect(chooseFolder("store restore", folders({ stores: ["/own"], isServiceEnabled: true }))).toBe("/service");
  expect(chooseFolder("store restore", folders())).toBe("/service");
  expect(chooseFolder("store restore", folders({ service: undefined }))).toBeUndefined();
});

it("`store restore` is refused if either store could be meant, or if the user cannot open the store of the service", () => {
  expect(() => chooseFolder("store restore", folders({ stores: ["/own"] }))).toThrow("/service");
  expect(chooseFolder("store backup", folders({ stores: ["/own"] }))).toBeUndefined();
  const stranger = { mayUse: () => false, isServiceEnabled: true };
  expect(() => chooseFolder("store restore", folders(stranger))).toThrow("cannot open the store of the service");
  expect(chooseFolder("store restore", folders({ ...stranger, stores: ["/own"] }))).toBeUndefined();
  expect(chooseFolder("vm list", folders(stranger))).toBeUndefined();
});
