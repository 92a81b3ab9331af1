/** SNMP agents that violate the protocol. Every walk must end and report what could not be read. */
import { describe, expect, it } from "vitest";
import { agentTables } from "./agent-tables.ts";
import { columns } from "./columns.ts";
import type { AgentSession, Answer, SentObject } from "./session.ts";
import { snmpLimits } from "./limits.ts";

const { signal } = new AbortController();
const mtu = columns.ifMtu;

function walk(next: (from: string, rows: number) => Answer | readonly SentObject[]): {
  readonly tables: ReturnType<typeof agentTables>;
  readonly remarks: string[];
  readonly requests: string[];
} {
  const remarks: string[] = [];
  const requests: string[] = [];
  const session: AgentSession = {
    get: async () => await Promise.reject(new Error("not asked for here")),
    next: async (from, rows) => {
      requests.push(`${from.slice(mtu.length)} ${rows}`);
      const answer = next(from, rows);
      return await Promise.resolve("kind" in answer ? answer : { kind: "objects" as const, objects: answer });
    },
    hasMetEngine: () => true,
    close: () => undefined,
  };
  const remark = (text: string): void => {
    remarks.push(text);
  };
  return {
    tables: agentTables({ session, signal, remark, inVlan: async () => await Promise.resolve(undefined) }),
    remarks,
    requests,
  };
}

const row = (index: number | string, value = 1): SentObject => ({ oid: `${mtu}.${index}`, value });
const end: SentObject = { oid: `${columns.ifSpeed}.1`, value: 7 };

describe("reading a table column", () => {
  it("ends at the next column or at the end of the agent's data", async () => {
    const { tables, requests } = walk((from) => (from === mtu ? [row(1), row(2)] : [row(10), end]));
    expect((await tables.column("ifMtu")).map(({ index }) => index)).toEqual([[1], [2], [10]]);
    expect(requests).toEqual([" 25", ".2 25"]);
    expect(await walk(() => [{ oid: mtu }]).tables.column("ifMtu")).toEqual([]);
  });

  it("sorts rows and removes duplicates", async () => {
    const { tables, remarks } = walk((from) =>
      from === mtu ? [row(9), row(2), row(9), row("2.1")] : [row(1), row(2), end],
    );
    expect((await tables.column("ifMtu")).map(({ index }) => index.join("."))).toEqual(["1", "2", "2.1", "9"]);
    expect(remarks).toEqual([]);
  });

  it("stops if the agent repeats rows, and adds one remark for all columns", async () => {
    const { tables, remarks, requests } = walk(() => [row(1), row(2)]);
    expect(await tables.column("ifMtu")).toHaveLength(2);
    await tables.column("ifMtu");
    expect(remarks).toEqual([expect.stringContaining("repeats rows")]);
    expect(requests).toHaveLength(2 * (1 + snmpLimits.snmpStaleAnswers));
  });

  it("fails if the column does not end", async () => {
    let sentRows = 0;
    const { tables } = walk((_, rows) => Array.from({ length: rows }, () => row((sentRows += 1))));
    await expect(tables.column("ifMtu")).rejects.toMatchObject({
      code: "switch.faulty",
      message: expect.stringContaining("too much data"),
    });
    expect(sentRows).toBeLessThan(snmpLimits.snmpTableRows + 2 * snmpLimits.snmpRows);
  });

  it("fails immediately if the agent answers with an earlier object", async () => {
    const { tables, requests } = walk(() => [{ oid: `${columns.ifType}.3`, value: 1 }]);
    await expect(tables.column("ifMtu")).rejects.toMatchObject({
      code: "switch.faulty",
      message: expect.stringContaining("in the wrong order"),
    });
    expect(requests).toHaveLength(1);
  });

  it("requests fewer rows after a timeout, also for the next column", async () => {
    const { tables, requests } = walk((_, rows) => (rows > 6 ? { kind: "silence" } : [row(1), end]));
    await tables.column("ifMtu");
    await tables.column("ifMtu");
    expect(requests).toEqual([" 25", " 6", " 6"]);
  });

  it("skips one unreadable column, but fails after two in a row", async () => {
    const { tables, remarks } = walk((from) => {
      if (from.startsWith(mtu)) return { kind: "silence" };
      return from === columns.ifSpeed ? [end] : [];
    });
    expect(await tables.column("ifMtu")).toEqual([]);
    expect(await tables.column("ifSpeed")).toHaveLength(1);
    expect(remarks).toEqual([expect.stringContaining("ifMtu")]);
    await tables.column("ifMtu");
    await expect(tables.column("ifMtu")).rejects.toMatchObject({ code: "switch.silent" });
  });
});
