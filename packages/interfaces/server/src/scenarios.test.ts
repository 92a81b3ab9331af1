/** Comparison of policies in scenarios: rights, parameters, and a controller without scenarios. */
import { expect, it } from "vitest";
import type { ComparisonSpec, PolicyTrials } from "./policy-trials.ts";
import { bearer, problemIn, startService } from "./service.fixture.ts";

const path = "/api/v1/scenarios/one-host-hot/comparison";

it("operators can compare policies with given or default parameters", async () => {
  const comparisons: (readonly [string, ComparisonSpec])[] = [];
  const trials: PolicyTrials = {
    scenarios: async () => [{ name: "one-host-hot", about: "One host is hot." }],
    compare: async (scenario, spec) => {
      comparisons.push([scenario, spec]);
      const { a, b, ...runs } = spec;
      return { scenario, about: "", policies: { a, b }, ...runs, measures: [], violations: [] };
    },
  };
  await using service = await startService({ trials });
  const { app, tokens } = service;
  const headers = bearer(tokens.operator);
  const list = await app.inject({ url: "/api/v1/scenarios", headers: bearer(tokens.viewer) });
  expect(list.json()).toEqual({ items: [{ name: "one-host-hot", about: "One host is hot." }] });
  expect(problemIn(await app.inject({ url: path, headers: bearer(tokens.viewer) })).code).toBe("auth.forbidden");
  const answer = await app.inject({ url: `${path}?a=threshold=3&b=threshold=5,power=automatic&seeds=20`, headers });
  expect(answer.json()).toMatchObject({ policies: { a: "threshold=3", b: "threshold=5,power=automatic" }, seeds: 20 });
  await app.inject({ url: path, headers });
  expect(comparisons[1]).toEqual(["one-host-hot", { a: "", b: "", seed: 1, seeds: 5, faults: "none" }]);
  for (const query of ["seeds=21", "seeds=0", "a=--help;", "faults=all", "c=1"])
    expect(problemIn(await app.inject({ url: `${path}?${query}`, headers })).code).toBe("request.invalid");
  expect(comparisons).toHaveLength(2);
});

it("returns an empty list without scenarios", async () => {
  await using service = await startService();
  const headers = bearer(service.tokens.operator);
  expect((await service.app.inject({ url: "/api/v1/scenarios", headers })).json()).toEqual({ items: [] });
  expect(problemIn(await service.app.inject({ url: path, headers })).code).toBe("scenario.unknown");
});
