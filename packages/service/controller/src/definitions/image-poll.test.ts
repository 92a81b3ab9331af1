import { known, unknown } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { ImagePoll } from "./image-poll.ts";

test("libvirt is asked for every VM that is not proven to be unchanged", async () => {
  const never = new AbortController().signal;
  const vms = Array.from({ length: 50 }, (_, at) => ({ id: `vm${at}` as VmId, name: `vm${at}` }));
  const revisions = new Map(vms.map(({ name }) => [name, "1"]));
  const busy = new Set<string>();
  let hasShell = true;
  const poll = new ImagePoll({
    clock: { deadline: () => never },
    processes: () => ({ vmRevisions: async () => (hasShell ? known(revisions) : unknown("no answer")) }),
    hypervisor: () => ({
      activeImages: async (_: AbortSignal, only: ReadonlySet<VmId>) =>
        new Map([...only].filter((id) => !busy.has(id)).map((id) => [id, []])),
    }),
  } as unknown as World);
  const read = async () => [...(await poll.changed(hostName("h1"), vms, never)).keys()];

  expect(await read()).toHaveLength(50);
  expect(await read()).toEqual([]);
  revisions.set("vm1", "2").set("vm2", "2").delete("vm3");
  busy.add("vm2");
  expect(await read()).toEqual(["vm1", "vm3"]);
  busy.clear();
  expect(await read()).toEqual(["vm2", "vm3"]);
  hasShell = false;
  expect([(await read()).length, (await read()).length]).toEqual([50, 50]);
});
