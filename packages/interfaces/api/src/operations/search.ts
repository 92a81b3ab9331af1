import { z } from "zod";
import { searchHitSchema } from "@trunkline/model/records";
import { limits } from "../limits.ts";
import { plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { wholeNumber } from "../paging.ts";

export const searchOperations = operationsOf({
  "search.find": {
    method: "GET",
    path: "/api/v1/search",
    role: "viewer",
    acts: "no",
    summary: "Finds VMs, hosts, networks and switch ports by name, address, MAC address, UUID, host, VLAN or port.",
    query: z.strictObject({
      text: plainText(limits.nameChars).describe("Words that must all match."),
      limit: wholeNumber(1, limits.pageItems).default(limits.foundUsual).describe("Maximum number of results."),
    }),
    answers: {
      200: z.object({
        items: z.array(searchHitSchema).describe("Best match first."),
        withoutAddress: z
          .number()
          .optional()
          .describe("Number of running VMs with unknown addresses. Only present if an IP address was not found."),
      }),
    },
    errors: [],
  },
});
