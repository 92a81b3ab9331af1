import { z } from "zod";
import { failoverSchema, failoverStatusSchema, leaseSetupSchema } from "@trunkline/model/records";
import { confirmOffBody, leaseBody, retryBody } from "../failover.ts";
import { hostRef, plainText } from "../names.ts";
import { limits } from "../limits.ts";
import { operationsOf } from "../operation.ts";
import { freshQuery } from "../paging.ts";

const hostParams = z.strictObject({ name: hostRef });
const vmParams = z.strictObject({ vm: plainText(limits.nameChars).describe("Name or UUID of the VM.") });

export const failoverOperations = operationsOf({
  "failover.status": {
    method: "GET",
    path: "/api/v1/failover",
    role: "viewer",
    acts: "no",
    summary: "Lists failed hosts and the restarts of their VMs.",
    query: freshQuery,
    answers: { 200: failoverStatusSchema },
    errors: [],
  },
  "failover.show": {
    method: "GET",
    path: "/api/v1/hosts/:name/failover",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Returns where the VMs of a host would restart if the host failed now.",
    params: hostParams,
    answers: { 200: failoverSchema },
    errors: ["host.unknown", "service.unavailable"],
  },
  "failover.confirm-off": {
    method: "POST",
    path: "/api/v1/hosts/:name/failover",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Confirms that an unreachable host is off, so that its VMs restart on other hosts. Refused if there is any sign that the host is running.",
    params: hostParams,
    body: confirmOffBody,
    answers: { 200: failoverStatusSchema },
    errors: ["host.unknown", "failover.alive", "failover.off", "service.unavailable"],
  },
  "failover.lease": {
    method: "POST",
    path: "/api/v1/hosts/:name/lease",
    role: "admin",
    acts: "once-by-key",
    summary:
      "Configures the lease that a host renews on shared storage, so that its VMs restart without a power control if the host fails. Restarts neither VMs nor libvirt.",
    params: hostParams,
    body: leaseBody,
    answers: { 200: leaseSetupSchema },
    errors: ["host.unknown", "host.unreachable", "lease.refused", "service.unavailable"],
  },
  "failover.retry": {
    method: "POST",
    path: "/api/v1/failover/retry",
    role: "operator",
    acts: "once-by-key",
    summary: "Retries the restart of VMs immediately, including hosts where it failed before.",
    body: retryBody,
    answers: { 200: failoverStatusSchema },
    errors: ["vm.unknown", "service.unavailable"],
  },
  "failover.cancel": {
    method: "DELETE",
    path: "/api/v1/failover/vms/:vm",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Cancels the restart of a VM. The VM does not start on other hosts or when the failed host returns. Also ends its alarms about a stop, a crash or an ended second copy. Its autostart setting is unchanged.",
    params: vmParams,
    answers: { 200: failoverStatusSchema },
    errors: ["vm.unknown", "vm.ambiguous", "vm.busy", "vm.running", "service.unavailable"],
  },
});
