/** A Prometheus on loopback, with the scrape configuration and the alerts of ops/. It contacts only its targets. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { until } from "./faults.fixture.ts";

export const opsFolder = join(import.meta.dirname, "../../../../ops");

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [number, string])[];
}

export interface Prometheus extends AsyncDisposable {
  /** Returns the series that have a number at some time since the start. */
  query(expression: string): Promise<readonly Series[]>;
}

export async function startPrometheus(
  folder: string,
  targets: readonly { readonly url: string; readonly token: string }[],
): Promise<Prometheus> {
  mkdirSync(folder, { recursive: true });
  const shipped = parse(readFileSync(join(opsFolder, "prometheus-scrape.yaml"), "utf8")) as {
    scrape_configs: object[];
  };
  const jobs = targets.map(({ url, token }, index) => ({
    ...shipped.scrape_configs[0],
    job_name: `trunkline-${index}`,
    scrape_interval: "3s",
    authorization: { credentials: token },
    static_configs: [{ targets: [new URL(url).host], labels: { job: "trunkline" } }],
  }));
  const file = join(folder, "prometheus.yml");
  const rules = [join(opsFolder, "prometheus-rules.yaml")];
  writeFileSync(file, stringify({ global: { evaluation_interval: "3s" }, scrape_configs: jobs, rule_files: rules }));
  const options = [
    `--config.file=${file}`,
    `--storage.tsdb.path=${join(folder, "data")}`,
    "--web.listen-address=127.0.0.1:0",
  ];
  const child = spawn("prometheus", options, { stdio: ["ignore", "ignore", "pipe"] });
  const [ended, startedS] = [once(child, "close"), Date.now() / 1_000];
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log += text));
  await until(async () => {
    if (child.exitCode !== null) throw new Error(`Prometheus ended:\n${log}`);
    return log.includes("ready to receive web requests");
  });
  const address = /Listening on" address=(\S+)/.exec(log)?.[1] ?? "";
  return {
    query: async (query) => {
      const body = new URLSearchParams({ query, start: String(startedS), end: String(Date.now() / 1_000), step: "3" });
      const answer = await fetch(`http://${address}/api/v1/query_range`, { method: "POST", body });
      if (!answer.ok) throw new Error(`${query}: ${await answer.text()}`);
      const { data } = (await answer.json()) as { readonly data: { readonly result: readonly Series[] } };
      return data.result.filter(({ values }) => values.some(([, value]) => Number.isFinite(Number(value))));
    },
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await ended;
    },
  };
}
