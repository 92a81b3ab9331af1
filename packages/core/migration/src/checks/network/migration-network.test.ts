import { expect, it } from "vitest";
import { facts } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { Known } from "../known.ts";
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

it("says so if the tested migration port is only assumed", () => {
  const assumed = { ...facts().migrationNetwork, isPortOpen: known(true), arePortsAssumed: true };
  expect(migrationNetwork(facts({ migrationNetwork: assumed }))).toMatchObject([
    {
      severity: "pass",
      message:
        "h1 reaches 10.20.0.2 over the migration network; libvirt's default migration ports are assumed, because qemu.conf on h2 cannot be read",
    },
  ]);
});
