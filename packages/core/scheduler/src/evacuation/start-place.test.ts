import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { ruleOf } from "../rules/rules.fixture.ts";
import { host, snapshot, vm } from "./snapshot.fixture.ts";
import { startPlaceOf } from "./start-place.ts";
import type { StartQuestion } from "./start-place.ts";

const hosts = [host("h1", 8_192), host("h2", 8_192), host("h3", 32_768)];
const cluster = snapshot(hosts, ["vm1 h1 1024 shutoff", "vm2 h1 5120"]);

/** Answers all questions and returns the result as text. */
function placed(change: Partial<StartQuestion> = {}, refusing: Readonly<Record<string, string>> = {}): string {
  const known = new Map<HostName, string | null>();
  const question: StartQuestion = {
    vm: vmNumber(1),
    snapshot: cluster,
    arrivals: [],
    asleep: new Set(),
    verdictOf: (name) => known.get(name),
    ...change,
  };
  for (let asked = 0; asked < 9; asked += 1) {
    const answer = startPlaceOf(question);
    switch (answer.kind) {
      case "ask":
        known.set(answer.host, refusing[answer.host] ?? null);
        break;
      case "start":
        return `${answer.plan.host} from ${answer.plan.definitionFrom ?? "itself"}`;
      case "runs":
        return `runs on ${answer.host}`;
      case "doubt":
        return `doubt: ${answer.hosts.join(", ")}`;
      case "nowhere":
        return `nowhere: ${answer.others.map((other) => `${other.host}: ${other.why}`).join("; ")}`;
      case "wake":
      case "unknown":
        return answer.kind;
    }
  }
  throw new Error("startPlaceOf repeats its questions");
}

it("a stopped VM starts on a host with clearly more room, or else on the host of its definition", () => {
  expect(placed()).toBe("h2 from h1");
  expect(placed({ snapshot: snapshot(hosts, ["vm1 h1 1024 shutoff"]) })).toBe("h1 from itself");
});

it("a stopped VM starts on the host of its definition if it is tied to this host, or if the checks reject all others", () => {
  expect(placed({ tie: "a device of h1 is passed to it" })).toBe("h1 from itself");
  expect(placed({}, { h3: "the disk cannot be opened", h2: "no bridge br0" })).toBe("h1 from itself");
});

it("a stopped VM starts on the requested host, or nowhere, with the reason", () => {
  expect(placed({ host: hostName("h1") })).toBe("h1 from itself");
  expect(placed({ host: hostName("h2") })).toBe("h2 from h1");
  expect(placed({ host: hostName("h2") }, { h2: "no bridge br0" })).toBe("nowhere: h2: no bridge br0");
  const full = snapshot([host("h1", 8_192), host("h2", 512)], ["vm1 h1 1024 shutoff"]);
  expect(placed({ host: hostName("h2"), snapshot: full })).toMatch(/^nowhere: h2: h2 has 512 MiB left/);
});

it("a stopped VM starts on a host that its rules allow", () => {
  const beside = snapshot(hosts, ["vm1 h1 1024 shutoff", "vm2 h1 5120", "vm3 h3 1024"]);
  expect(placed({ snapshot: { ...beside, rules: [ruleOf("r", "apart must 1,3")] } })).toBe("h2 from h1");
});

it("a VM is not started while it runs, or while it may run on a silent host", () => {
  expect(placed({ snapshot: snapshot(hosts, ["vm1 h1 1024 shutoff", "vm1 h2 1024"]) })).toBe("runs on h2");
  const silent = host("h2", 8_192, { reach: "unreachable" });
  const stopped = "vm1 h1 1024 shutoff";
  const never = snapshot([host("h1", 8_192), { ...silent, figures: null }], [stopped]);
  expect(placed({ snapshot: never })).toBe("doubt: h2");
  expect(placed({ snapshot: never, asleep: new Set([hostName("h2")]) })).toBe("h1 from itself");
  const elsewhere = snapshot([host("h1", 8_192), silent], [stopped]);
  expect(placed({ snapshot: elsewhere })).toBe("h1 from itself");
  const lastSeen = { ...vm("vm1 h2 1024"), isLastSeen: true };
  expect(placed({ snapshot: snapshot([host("h1", 8_192), silent], [stopped, lastSeen]) })).toBe("doubt: h2");
  expect(placed({ vm: vmNumber(9) })).toBe("unknown");
  // The VM may have started on h2 since the last observation.
  const stoppedOnH2 = { ...vm("vm1 h2 1024 shutoff"), isLastSeen: true };
  expect(placed({ snapshot: snapshot([host("h1", 8_192), silent], [stopped, stoppedOnH2]) })).toBe("doubt: h2");
});
