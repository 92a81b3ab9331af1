import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { domainState, encodeAnswer, migrateFlags, numberParam, remoteErrorCode, stringParam } from "@trunkline/libvirt";
import type { EncodedAnswer, EndpointAnswers, NoAnswer, TypedParam } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { Transfer, TransferOptions } from "@trunkline/ports";
import { Relay } from "../relay/relay.ts";
import { SmallLibvirt } from "./small-libvirt.fixture.ts";
import { openTransfer } from "./transfer.ts";

const never = new AbortController().signal;
const options: TransferOptions = {
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  vmName: "vm1",
  isPersistent: true,
};
const lastResort = { initial: 20, increment: 10, share: 90 };

type Answer = () => EncodedAnswer | NoAnswer;

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

const disksOfGuest = JSON.stringify({ return: [{ inserted: { "node-name": "disk" } }, {}] });

/** Two hosts that record all migration calls and their cookies. */
class TwoHosts {
  readonly calls: string[] = [];
  readonly source = new SmallLibvirt("source", []);
  readonly target = new SmallLibvirt("target", []);
  sourceState: number = domainState.running;
  whyNoExport = "NBD server not running";
  #transfer: Transfer | undefined;

  async open(change: Partial<TransferOptions> = {}, answers: EndpointAnswers = {}): Promise<Transfer> {
    for (const host of [this.source, this.target]) {
      host.changes = { ...this.#answers(host.host.name), ...answers };
      await host.start();
    }
    this.#transfer = await openTransfer(
      this.source.host,
      this.target.host,
      { ...options, ...change },
      never,
      undefined,
      {
        relay: () => {
          const broken = { name: "source", prefix: ["false"] };
          return new Relay(broken, broken, options);
        },
      },
    );
    return this.#transfer;
  }

  /** Returns a transfer that is ready to copy memory. */
  async prepare(change?: Partial<TransferOptions>, answers?: EndpointAnswers): Promise<Transfer> {
    const transfer = await this.open(change, answers);
    await transfer.begin(never);
    await transfer.prepare(never);
    return transfer;
  }

  async remove(): Promise<void> {
    await this.#transfer?.close();
    await Promise.all([this.source.remove(), this.target.remove()]);
  }

  #answers(host: string): EndpointAnswers {
    const record = (action: string, cookie?: Uint8Array): void => {
      this.calls.push(`${host}: ${action}${cookie === undefined ? "" : ` (${textOf(cookie)})`}`);
    };
    return {
      qemuDomainMonitorCommand: ({ command }) => {
        const { execute, arguments: settings } = JSON.parse(command) as {
          readonly execute: string;
          readonly arguments: Record<string, number>;
        };
        if (execute === "query-block") return encodeAnswer("qemuDomainMonitorCommand", { result: disksOfGuest });
        if (execute === "block-export-add") {
          record(`activate ${settings["node-name"]}`);
          const result = JSON.stringify({ error: { desc: this.whyNoExport } });
          return encodeAnswer("qemuDomainMonitorCommand", { result });
        }
        record(`slow down above ${settings["throttle-trigger-threshold"]} %`);
        return encodeAnswer("qemuDomainMonitorCommand", { result: '{"return":{}}' });
      },
      domainMigrateBegin3Params: () => {
        record("begin");
        return encodeAnswer("domainMigrateBegin3Params", { cookie: bytesOf("of begin"), xml: "<domain/>" });
      },
      domainGetState: () => encodeAnswer("domainGetState", { state: this.sourceState, reason: 1 }),
      domainMigratePrepare3Params: ({ cookie, flags }) => {
        if ((flags & migrateFlags.paused) !== 0) record("keep the guest paused");
        record("prepare", cookie);
        return encodeAnswer("domainMigratePrepare3Params", {
          cookie: bytesOf("of prepare"),
          uri: "tcp://10.0.0.2:49152",
        });
      },
      domainMigratePerform3Params: ({ cookie }) => {
        record("perform", cookie);
        return encodeAnswer("domainMigratePerform3Params", { cookie: bytesOf("of perform") });
      },
      domainMigrateFinish3Params: ({ cookie, cancelled }) => {
        record(cancelled === 1 ? "drop it" : "finish", cookie);
        const dom = { name: options.vmName, uuid: options.vm, id: 1 };
        return encodeAnswer("domainMigrateFinish3Params", { dom, cookie: bytesOf("of finish") });
      },
      domainMigrateConfirm3Params: ({ cookie, cancelled }) => {
        record(cancelled === 1 ? "go on" : "confirm", cookie);
        return encodeAnswer("domainMigrateConfirm3Params", undefined);
      },
      domainAbortJob: () => {
        record("stop copying");
        return encodeAnswer("domainAbortJob", undefined);
      },
    };
  }
}

describe("the transfer of a VM", () => {
  let hosts = new TwoHosts();
  beforeEach(() => {
    hosts = new TwoHosts();
  });
  afterEach(async () => {
    await hosts.remove();
  });

  it("passes the cookie of each phase to the next phase", async () => {
    const transfer = await hosts.prepare();
    await transfer.perform(never);
    await transfer.finish(never);
    await transfer.confirm(never);
    expect(hosts.calls).toEqual([
      "source: begin",
      "target: prepare (of begin)",
      "source: perform (of prepare)",
      "target: finish (of perform)",
      "source: confirm (of finish)",
    ]);
  });

  it("activates the disks of a paused guest, and tells the target to keep the guest paused", async () => {
    hosts.sourceState = domainState.paused;
    await hosts.prepare();
    expect(hosts.calls).toEqual([
      "source: activate disk",
      "source: begin",
      "target: keep the guest paused",
      "target: prepare (of begin)",
    ]);
  });

  it("does not begin while a disk of a paused guest may be inactive", async () => {
    hosts.sourceState = domainState.paused;
    hosts.whyNoExport = "no such command";
    await expect(hosts.prepare()).rejects.toThrow("could not activate a disk");
    expect(hosts.calls).toEqual(["source: activate disk"]);
  });

  it("sends the VM's new XML only to the target, because the source would store it as the VM's definition", async () => {
    const phases: string[] = [];
    const recordPhase = (phase: string, params: readonly TypedParam[]): void => {
      if (stringParam(params, "destination_xml") !== undefined) phases.push(phase);
    };
    const transfer = await hosts.prepare(
      {},
      {
        domainMigratePrepare3Params: ({ params }) => {
          recordPhase("prepare", params);
          return encodeAnswer("domainMigratePrepare3Params", { cookie: bytesOf(""), uri: null });
        },
        domainMigratePerform3Params: ({ params }) => {
          recordPhase("perform", params);
          return encodeAnswer("domainMigratePerform3Params", { cookie: bytesOf("") });
        },
      },
    );
    await transfer.perform(never);
    expect(phases).toEqual(["prepare"]);
  });

  it.each([
    ["10.0.20.12", "tcp://10.0.20.12"],
    ["fd00::2", "tcp://[fd00::2]"],
    ["kvm2.example.org", "tcp://kvm2.example.org"],
  ])("sends the memory to %s with URI %s", async (targetAddress, uri) => {
    let requestedUri: string | undefined;
    await hosts.prepare(
      { targetAddress },
      {
        domainMigratePrepare3Params: ({ params }) => {
          requestedUri = stringParam(params, "migrate_uri");
          return encodeAnswer("domainMigratePrepare3Params", { cookie: bytesOf(""), uri: null });
        },
      },
    );
    expect(requestedUri).toBe(uri);
  });

  it("undo: resumes the VM on the source, and restores its throttle threshold", async () => {
    const transfer = await hosts.prepare({ autoConverge: lastResort });
    await transfer.unwind(never);
    expect(hosts.calls).toEqual([
      "source: slow down above 90 %",
      "source: begin",
      "target: prepare (of begin)",
      "target: drop it ()",
      "source: go on ()",
      "source: slow down above 50 %",
    ]);
  });

  it("restores the throttle threshold after a failed peer-to-peer migration", async () => {
    const spec = { autoConverge: lastResort, targetPeerUri: "qemu+tls://target/system" };
    const transfer = await hosts.open(spec, {
      domainMigratePerform3Params: () => ({ refuse: remoteErrorCode.operationFailed }),
    });
    await expect(transfer.performPeerToPeer(never)).rejects.toThrow("migrate the VM");
    expect(hosts.calls).toEqual(["source: slow down above 90 %", "source: slow down above 50 %"]);
  });

  it("stops copying if the target disappears", async () => {
    const transfer = await hosts.prepare({}, { domainMigratePerform3Params: () => "silence" });
    const caller = new AbortController();
    const copied = transfer.perform(caller.signal);
    copied.catch(() => undefined);
    await hosts.target.kill();
    await expect.poll(() => hosts.calls.at(-1)).toBe("source: stop copying");
    caller.abort();
    await expect(copied).rejects.toThrow("target");
  });

  const noCertificates = {
    refuse: remoteErrorCode.internalError,
    message:
      "internal error: unable to execute QEMU command 'object-add': Unable to access credentials /etc/pki/qemu/ca-cert.pem: No such file or directory",
  } as const;
  const prepared = (): EncodedAnswer =>
    encodeAnswer("domainMigratePrepare3Params", { cookie: bytesOf(""), uri: "tcp://10.0.0.2:49152" });
  /** Refuses the first call and counts all calls. */
  const refusingOnce = (refusal: NoAnswer, answer: () => EncodedAnswer): { count: number; answer: Answer } => {
    const counter = {
      count: 0,
      answer: (): EncodedAnswer | NoAnswer => {
        counter.count += 1;
        return counter.count === 1 ? refusal : answer();
      },
    };
    return counter;
  };

  it("prepares nothing if the relay that must encrypt does not start", async () => {
    const moving = hosts.prepare({ relay: { encrypts: true }, targetAddress: "127.0.0.2" });
    await expect(moving).rejects.toThrow(/cannot be encrypted: the relay on \w+ ended.*--tls off/);
    expect(hosts.calls).toEqual(["source: begin"]);
  });

  it("prepares an ordinary migration with the requested limit if a relay without encryption does not start", async () => {
    const requests: unknown[] = [];
    const transfer = await hosts.prepare(
      { transport: "relay", relay: { encrypts: false }, targetAddress: "127.0.0.2", maxRateBps: 8 * 2 ** 20 },
      {
        domainMigratePrepare3Params: ({ params }) => {
          requests.push([
            stringParam(params, "migrate_uri"),
            stringParam(params, "listen_address"),
            numberParam(params, "bandwidth") === 1,
          ]);
          return prepared();
        },
      },
    );
    expect(requests).toEqual([["tcp://127.0.0.2", "127.0.0.2", true]]);
    expect(transfer.transportProblem?.()).toMatch(/the relay on \w+ ended/);
  });

  it.each([
    [{ targetAddress: "10.0.20.2" }, "10.0.20.2"],
    [{ targetAddress: "fd00::2" }, "fd00::2"],
    [{ targetAddress: "10.0.20.2", isBehindNat: true }, undefined],
    [{ targetAddress: "kvm2.example.org" }, undefined],
  ])("with %j, the target listens only at %s", async (options, address) => {
    const requests: unknown[] = [];
    await hosts.prepare(options, {
      domainMigratePrepare3Params: ({ params }) => {
        requests.push(stringParam(params, "listen_address"));
        return prepared();
      },
    });
    expect(requests).toEqual([address]);
  });

  it("sends the memory unencrypted if encryption is opportunistic and the target has no certificates", async () => {
    const prepares = refusingOnce(noCertificates, prepared);
    const transfer = await hosts.prepare(
      { tls: { isRequired: false } },
      { domainMigratePrepare3Params: prepares.answer },
    );
    expect([prepares.count, transfer.encryption().by]).toEqual([2, "none"]);
    expect(hosts.calls).toEqual(["source: begin", "source: go on ()", "source: begin"]);
  });

  it("also if the source has no certificates, which libvirt reports only when the copy begins", async () => {
    const copies = refusingOnce(noCertificates, () =>
      encodeAnswer("domainMigratePerform3Params", { cookie: bytesOf("") }),
    );
    const transfer = await hosts.prepare(
      { tls: { isRequired: false } },
      { domainMigratePerform3Params: copies.answer },
    );
    expect(transfer.encryption().by).toBe("qemu");
    await transfer.perform(never);
    expect([copies.count, transfer.encryption().by]).toEqual([2, "none"]);
    const begun = ["source: begin", "target: prepare (of begin)"];
    expect(hosts.calls).toEqual([...begun, "target: drop it ()", "source: go on ()", ...begun]);
  });

  it.each([
    [
      "a certificate that cannot be read",
      "Unable to access credentials /etc/pki/qemu/server-key.pem: Permission denied",
    ],
    ["an expired certificate", "The certificate /etc/pki/qemu/server-cert.pem has expired"],
    ["too little memory", "Cannot allocate memory"],
  ])("never sends the memory unencrypted because of %s", async (_, message) => {
    const prepares = refusingOnce({ refuse: remoteErrorCode.internalError, message }, prepared);
    const moving = hosts.prepare({ tls: { isRequired: false } }, { domainMigratePrepare3Params: prepares.answer });
    await expect(moving).rejects.toThrow(message);
    await expect(moving).rejects.toThrow(message.includes("certificate") ? "--tls off" : "target");
    expect([prepares.count, hosts.calls]).toEqual([1, ["source: begin"]]);
  });

  it("never sends the memory unencrypted because the target is busy, and reports that the target may still prepare", async () => {
    const busy = { refuse: remoteErrorCode.operationTimeout, message: "cannot acquire state change lock" };
    const prepares = refusingOnce(busy, prepared);
    const moving = hosts.prepare({ tls: { isRequired: false } }, { domainMigratePrepare3Params: prepares.answer });
    await expect(moving).rejects.toMatchObject({
      code: "host.unreachable",
      message: expect.stringContaining("may still"),
    });
    expect(prepares.count).toBe(1);
  });
});
