/**
 * Parses a policy: a list of changes to the configuration of a scenario, such as `threshold=5,power=automatic`. Each name is a setting in the
 * section `balance` or `power` of the configuration file. The name `power` stands for `power.automation`.
 */
import { changedConfig } from "@trunkline/config";
import type { ServiceConfig } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";

const fields = {
  automation: { group: "balance", key: "automation" },
  threshold: { group: "balance", key: "threshold" },
  maxMoves: { group: "balance", key: "maxMoves" },
  watchMs: { group: "balance", key: "watchMs" },
  power: { group: "power", key: "automation" },
  lowRatio: { group: "power", key: "lowRatio" },
  highRatio: { group: "power", key: "highRatio" },
  sleepWindowMs: { group: "power", key: "sleepWindowMs" },
  minHosts: { group: "power", key: "minHosts" },
  failoverHosts: { group: "power", key: "failoverHosts" },
} as const;

export const policyNames: readonly string[] = Object.keys(fields);

/**
 * @param policy NAME=VALUE, separated by commas. An empty text changes nothing.
 * @throws usage.invalid
 */
export function withPolicy(config: ServiceConfig, policy: string): ServiceConfig {
  const pairs = policy === "" ? [] : policy.split(",");
  return pairs.reduce((changed, pair) => withPair(changed, pair.trim()), config);
}

function withPair(config: ServiceConfig, pair: string): ServiceConfig {
  const [name = "", text, ...rest] = pair.split("=");
  if (text === undefined || text === "" || rest.length > 0)
    throw invalid(`a policy is written NAME=VALUE, and "${pair}" is not`);
  if (!isName(name)) throw invalid(`a policy cannot say "${name}"`);
  const value = /^\d+(\.\d+)?$/.test(text) ? Number(text) : text;
  const changed = changedConfig(config, { ...fields[name], value });
  if (changed.kind === "changed") return changed.config;
  throw invalid(`${name} cannot be ${text}: it takes ${changed.takes}`);
}

const isName = (name: string): name is keyof typeof fields => Object.hasOwn(fields, name);

const invalid = (message: string): TrunklineError =>
  new TrunklineError("usage.invalid", message, {
    hint: `Such as threshold=5,power=automatic; known are ${policyNames.join(", ")}.`,
  });
