import { expect, it } from "vitest";
import { facts } from "./facts.fixture.ts";
import { known, unknown } from "./known.ts";
import type { Known } from "./known.ts";
import { migrationNetwork } from "./migration-network.ts";

const messagesOf = (isPortOpen: Known<boolean>): readonly string[] =>
  migrationNetwork(facts({ migrationNetwork: { ...facts().migrationNetwork, isPortOpen } })).map(
    ({ message }) => message,
  );

it("says so if ping gets through, but the migration port could not be tested", () => {
  const reaches = "h1 reaches 10.20.0.2 over the migration network";
  expect(messagesOf(known(true))).toEqual([reaches]);
  expect(messagesOf(unknown("nc is missing"))).toEqual([
    `${reaches}; libvirt's migration port was not tested: nc is missing`,
  ]);
});
