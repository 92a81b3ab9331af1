/** Reports VMs as absent on hosts that are confirmed off, so that their migrations can be settled. */
import type { HostName } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { replaced } from "../metrics/measured-ports.ts";

export const settlingWorld = (world: InformedWorld, isOff: (host: HostName) => boolean): InformedWorld =>
  replaced(world, {
    hypervisor: (host) => {
      const hypervisor = world.hypervisor(host);
      return replaced(hypervisor, {
        domainState: async (vm, signal) => {
          const state = await hypervisor.domainState(vm, signal);
          return state.kind === "unreachable" && isOff(host) ? { kind: "absent", wasHostOff: true } : state;
        },
      });
    },
  });
