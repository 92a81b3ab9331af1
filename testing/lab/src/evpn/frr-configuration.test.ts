import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { planOf } from "../topology/plan-of.fixture.ts";
import { frrConfiguration } from "./frr-configuration.ts";

test.each(["leaf1", "edge"])(
  "%s has BGP sessions with its neighbours and keeps host routes within EVPN",
  async (name) => {
    const { speakers, segments } = planOf("two-dc-evpn");
    const speaker = speakers.find(({ node }) => node.name === name);
    if (speaker === undefined) throw new Error(`the topology has no ${name}`);
    const { zebra, bgpd } = frrConfiguration(
      speaker,
      segments.filter(({ name: segment }) => ["web", "db"].includes(segment)),
      "/run/frr",
    );
    const golden = fileURLToPath(new URL(`__golden__/${name}.conf`, import.meta.url));
    await expect(`${zebra}!\n${bgpd}`).toMatchFileSnapshot(golden);
  },
);
