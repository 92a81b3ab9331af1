import { rmSync } from "node:fs";
import { dirname } from "node:path";
import { gunzipSync } from "node:zlib";
import { keyFileIn } from "@trunkline/config";
import { hostName, vmId } from "@trunkline/model";
import type { BackedUpVm } from "@trunkline/model";
import { expect, it, onTestFinished } from "vitest";
import { sqlOf } from "../sql/tables.ts";
import { openStore } from "./open-store.ts";
import { frozenClock, storeFolder } from "./store.fixture.ts";

const kept: BackedUpVm = {
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  name: "win11",
  host: hostName("h1"),
  readAt: frozenClock.timestamp(),
  xml: "<domain/>",
  isAutostarted: false,
  uefiVariables: null,
  lacks: [],
  stateFiles: [{ kind: "tpm", path: "/swtpm/win11", checksum: "1" }],
  tpmState: "hush-keys",
};

it("TPM state is stored sealed, and the record names the reason if the key is missing", async () => {
  const folder = storeFolder();
  const store = await openStore({ path: folder.path, clock: frozenClock });
  onTestFinished(async () => {
    await store.close();
    folder.remove();
  });
  await store.definitions.put([kept]);
  const [row] = await store.access.all(sqlOf.selectFrom("definition").select("packed"));
  expect(gunzipSync(Buffer.from(row?.packed ?? "", "base64")).toString()).not.toContain("hush-");
  expect(await store.definitions.find(kept.vm)).toEqual(kept);
  rmSync(keyFileIn(dirname(folder.path)));
  expect(await store.definitions.find(kept.vm)).toMatchObject({
    tpmState: undefined,
    stateFiles: [{ whyNoCopy: expect.stringContaining("secrets.key") }],
  });
});
