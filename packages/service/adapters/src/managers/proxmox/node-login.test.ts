import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { otherMachine } from "./node-login.ts";

const members = (cluster: string): string => `{\n"nodename": "pve1",\n"cluster": { "name": "${cluster}" }\n}\n`;

test.each([
  [`pve1\n${members("prod")}`, undefined],
  ["pve1.example.org\n", undefined],
  ['pve1\n{ "nodename": "pve1", "version": 0 }\n', undefined],
  ["pve10\n", "pve10"],
  [`pve1\n${members("test")}`, "pve1 of the cluster test"],
  ["", "a machine that does not tell its name"],
])("the answer %j to a login to pve1 of prod names %s", (answer, other) => {
  expect(otherMachine({ name: hostName("pve1"), cluster: "prod" }, answer)).toBe(other);
});
