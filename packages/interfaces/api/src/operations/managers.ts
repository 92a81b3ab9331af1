import { z } from "zod";
import {
  managedActionsSchema,
  managerStatusSchema,
  managerTestSchema,
  record,
  sshUserSchema,
} from "@trunkline/model/records";
import { limits } from "../limits.ts";
import { plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";

const secretChars = 1_024;
const urlChars = 2_048;

const params = z.strictObject({ name: plainText(limits.nameChars) });
const url = plainText(urlChars).describe("Address of the web interface, such as https://pve1:8006.");

const addBody = z.strictObject({
  url,
  login: z.discriminatedUnion("kind", [
    z.strictObject({
      kind: z.literal("token"),
      token: plainText(secretChars).describe("API token of Proxmox VE: `USER@REALM!NAME=SECRET`."),
    }),
    z.strictObject({
      kind: z.literal("password"),
      user: plainText(limits.nameChars),
      password: plainText(secretChars),
    }),
  ]),
  name: z
    .string()
    .regex(/^[A-Za-z\d][\w.-]{0,62}$/, "use at most 63 letters, digits, dots, dashes and underscores")
    .optional()
    .describe("Default: the name of the cluster."),
  fingerprint: plainText(limits.nameChars)
    .optional()
    .describe("SHA-256 of the certificate. Required unless a known authority has signed the certificate."),
  cluster: plainText(limits.nameChars).optional().describe("Required if a vCenter has several clusters."),
  allows: managedActionsSchema.max(1).default([]).describe("Default: read only."),
  sshUser: sshUserSchema.optional(),
});

const identity = record("ManagerIdentity", {
  product: managerStatusSchema.shape.product,
  url: z.string(),
  fingerprint: z.string().describe("SHA-256 of the certificate."),
  isSigned: z.boolean().describe("A known authority has signed the certificate for this address."),
});

const readErrors = [
  "manager.unreachable",
  "manager.untrusted",
  "manager.login",
  "manager.rights",
  "manager.failed",
  "usage.invalid",
] as const;

export const managerOperations = operationsOf({
  "managers.list": {
    method: "GET",
    path: "/api/v1/managers",
    role: "viewer",
    acts: "no",
    summary: "Lists the clusters of Proxmox VE and vCenter with the state of their last reading.",
    answers: { 200: z.object({ items: z.array(managerStatusSchema) }) },
    errors: [],
  },
  "managers.identify": {
    method: "GET",
    path: "/api/v1/manager-identity",
    role: "admin",
    acts: "no",
    asksHosts: true,
    summary: "Recognises the product at an address and returns its certificate's fingerprint. Sends no secret.",
    query: z.strictObject({ url }),
    answers: { 200: identity },
    errors: ["manager.unreachable", "manager.unrecognised", "usage.invalid"],
  },
  "managers.add": {
    method: "POST",
    path: "/api/v1/managers",
    role: "admin",
    acts: "without-key",
    summary: "Tests a login and stores it encrypted. Replaces the login and the allowed actions of a known cluster.",
    body: addBody,
    answers: { 201: managerTestSchema },
    errors: [...readErrors, "manager.unrecognised", "manager.exists"],
  },
  "managers.test": {
    method: "GET",
    path: "/api/v1/managers/:name/test",
    role: "operator",
    acts: "no",
    asksHosts: true,
    summary: "Tests the certificate, the login and its rights, and reads the cluster.",
    params,
    answers: { 200: managerTestSchema },
    errors: ["manager.unknown", ...readErrors],
  },
  "managers.ssh": {
    method: "PUT",
    path: "/api/v1/managers/:name/ssh",
    role: "admin",
    acts: "without-key",
    summary: "Sets or removes the user for ssh logins to the nodes of Proxmox VE, and tries each login.",
    params,
    body: z.strictObject({ user: sshUserSchema.nullable() }),
    answers: { 200: managerStatusSchema },
    errors: ["manager.unknown", "manager.busy", "usage.invalid"],
  },
  "managers.record": {
    method: "GET",
    path: "/api/v1/managers/:name/recording",
    role: "admin",
    acts: "no",
    asksHosts: true,
    summary: "Reads the cluster, and returns the manager's answers without secrets.",
    params,
    answers: { 200: z.object({ recording: z.string().describe("Text of a file for `trunkline network report`.") }) },
    errors: ["manager.unknown", ...readErrors],
  },
  "managers.remove": {
    method: "DELETE",
    path: "/api/v1/managers/:name",
    role: "admin",
    acts: "once-by-key",
    summary: "Removes a manager and its login. Its cluster is unchanged.",
    params,
    answers: { 204: z.null() },
    errors: ["manager.unknown", "manager.busy"],
  },
});
