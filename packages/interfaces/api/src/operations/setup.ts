/** Logins to hosts and power controls. The server accepts secrets only by TLS or from its own machine. */
import { z } from "zod";
import {
  certificateSchema,
  hostLoginSchema,
  hostPowerControlsSchema,
  powerMethodSchema,
} from "@trunkline/model/records";
import { limits } from "../limits.ts";
import { hostRef, plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { hostAddress, newPowerControlBody, powerTestSchema, redfishUrl } from "../setup.ts";

const hostParams = z.strictObject({ name: hostRef });

export const setupOperations = operationsOf({
  "ssh.test": {
    method: "GET",
    path: "/api/v1/ssh/login",
    role: "operator",
    acts: "no",
    asksHosts: true,
    summary: "Converts the address of a host to a libvirt URI, and tries an ssh login.",
    query: z.strictObject({ address: hostAddress }),
    answers: { 200: hostLoginSchema },
    errors: ["host.invalid", "host.unreachable"],
  },
  "ssh.trust-host": {
    method: "POST",
    path: "/api/v1/ssh/host-keys",
    role: "admin",
    acts: "once-by-key",
    summary: "Trusts the key of a host that ssh does not know, and tries a login. Never replaces a known key.",
    body: z.strictObject({
      address: hostAddress,
      fingerprint: plainText(limits.nameChars).describe("Confirmed fingerprint, such as `SHA256:…`."),
    }),
    answers: { 200: hostLoginSchema },
    errors: ["host.invalid", "host.unreachable", "host.failed"],
  },
  "ssh.create-key": {
    method: "POST",
    path: "/api/v1/ssh/key",
    role: "admin",
    acts: "once-by-key",
    summary: "Creates an ssh key for the controller's account if it has none, and tries a login.",
    body: z.strictObject({ address: hostAddress }),
    answers: { 200: hostLoginSchema },
    errors: ["host.invalid", "host.unreachable", "host.failed"],
  },
  "power-controls.list": {
    method: "GET",
    path: "/api/v1/power-controls",
    role: "viewer",
    acts: "no",
    summary: "Lists the power controls of all hosts, without their logins.",
    answers: { 200: z.object({ items: z.array(hostPowerControlsSchema) }) },
    errors: [],
  },
  "power-controls.certificate": {
    method: "GET",
    path: "/api/v1/power-controls/certificate",
    role: "admin",
    acts: "no",
    asksHosts: true,
    summary: "Returns the fingerprint of a Redfish service's certificate. Sends no secret.",
    query: z.strictObject({ url: redfishUrl }),
    answers: { 200: certificateSchema },
    errors: ["power.unreachable", "usage.invalid"],
  },
  "power-controls.add": {
    method: "POST",
    path: "/api/v1/hosts/:name/power-controls",
    role: "admin",
    acts: "without-key",
    summary: "Tests a power control without switching anything, and stores it. Replaces a control of the same method.",
    params: hostParams,
    body: newPowerControlBody,
    answers: { 201: powerTestSchema },
    errors: [
      "host.unknown",
      "host.managed",
      "host.declared",
      "host.invalid",
      "host.not-awake",
      "host.unreachable",
      "power.failed",
      "usage.invalid",
    ],
  },
  "power-controls.test": {
    method: "GET",
    path: "/api/v1/hosts/:name/power-controls/test",
    role: "operator",
    acts: "no",
    asksHosts: true,
    summary: "Tests the power controls of a running host without switching anything.",
    params: hostParams,
    answers: { 200: powerTestSchema },
    errors: ["host.unknown", "host.managed", "host.unreachable"],
  },
  "power-controls.remove": {
    method: "DELETE",
    path: "/api/v1/hosts/:name/power-controls/:method",
    role: "admin",
    acts: "once-by-key",
    summary: "Removes a power control and its login.",
    params: hostParams.extend({ method: powerMethodSchema }),
    answers: { 204: z.null() },
    errors: ["host.unknown", "host.managed", "host.declared", "host.not-awake", "power.no-way"],
  },
});
