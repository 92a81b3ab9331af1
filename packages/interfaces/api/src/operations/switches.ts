import { z } from "zod";
import { switchSchema } from "@trunkline/model/records";
import { limits } from "../limits.ts";
import { plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { newSwitchBody, switchTestSchema } from "../setup.ts";
import { switchListSchema } from "../switches.ts";

const params = z.strictObject({ name: plainText(limits.nameChars) });
const readErrors = ["switch.silent", "switch.refused", "switch.faulty", "host.unreachable", "host.failed"] as const;

export const switchOperations = operationsOf({
  "switches.list": {
    method: "GET",
    path: "/api/v1/switches",
    role: "viewer",
    acts: "no",
    summary: "Lists all physical switches with a summary of the last reading.",
    answers: { 200: switchListSchema },
    errors: [],
  },
  "switches.show": {
    method: "GET",
    path: "/api/v1/switches/:name",
    role: "viewer",
    acts: "no",
    summary: "Returns a physical switch with its ports, VLANs, MAC addresses, neighbours and loads.",
    params,
    answers: { 200: switchSchema },
    errors: ["switch.unknown"],
  },
  "switches.add": {
    method: "POST",
    path: "/api/v1/switches",
    role: "admin",
    acts: "without-key",
    summary: "Reads a switch, and stores its login encrypted if the switch answers.",
    body: newSwitchBody,
    answers: { 201: switchTestSchema },
    errors: ["switch.exists", "usage.invalid", ...readErrors],
  },
  "switches.test": {
    method: "GET",
    path: "/api/v1/switches/:name/test",
    role: "operator",
    acts: "no",
    asksHosts: true,
    summary: "Reads a switch, and lists the data that it hides.",
    params,
    answers: { 200: switchTestSchema },
    errors: ["switch.unknown", ...readErrors],
  },
  "switches.remove": {
    method: "DELETE",
    path: "/api/v1/switches/:name",
    role: "admin",
    acts: "once-by-key",
    summary: "Removes a switch and its login.",
    params,
    answers: { 204: z.null() },
    errors: ["switch.unknown"],
  },
});
