/** Logs in to a node by ssh, and offers the same readers, test frames and samples as on a libvirt host. */
import { z } from "zod";
import { TrunklineError, commandLine } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { NodeAccess, NodeLogin } from "@trunkline/ports";
import { shellNetwork } from "../../host/network/shell-network.ts";
import { shellPackets } from "../../host/network/shell-packets.ts";
import { hostNeighbours } from "../../lldpd/host-neighbours.ts";
import { forReading } from "../../shell/host-shell.ts";
import { SshConnection } from "../../ssh/ssh-connection.ts";
import { sshShell } from "../../ssh/ssh-shell.ts";
import { jsonOf } from "../../system/json-of.ts";

/** Only root can read the list of members, which the cluster's file system provides (pmxcfs). */
const identity = ["sh", "-c", "uname -n; cat /etc/pve/.members 2>/dev/null"];
const membersSchema = z.object({ cluster: z.object({ name: z.string() }) });

export function nodeLogin(access: NodeAccess): NodeLogin {
  const { name, address, user } = access;
  const text = `${user}@${address}`;
  const options = ["-T", "-e", "none", "-o", "BatchMode=yes", "-l", user];
  const connection = new SshConnection(name, { host: address, text, options });
  const shell = sshShell(name, connection);
  return {
    network: shellNetwork(forReading(shell)),
    packets: shellPackets(shell),
    neighbours: async (ports, listenMs, signal) =>
      await hostNeighbours(name, connection.prefix, ports, listenMs, signal),
    verify: async (signal) => {
      const { stdout } = await shell.run(identity, { timeoutMs: sharedLimits.shellMs, signal });
      const other = otherMachine(access, stdout);
      if (other === undefined) return;
      throw new TrunklineError("host.failed", `the ssh login to ${name} at ${address} leads to ${other}`, {
        hint: `Check the route to this address and the configuration of ssh with: ${commandLine`ssh ${text} uname -n`}`,
      });
    },
    close: async () => await connection.close(),
  };
}

/** A node is named after its machine, without the domain (`nodename` in PVE/INotify.pm of pve-common). */
export function otherMachine(
  { name, cluster }: Pick<NodeAccess, "name" | "cluster">,
  answer: string,
): string | undefined {
  const [machine = "", ...members] = answer.split("\n");
  if (machine.split(".")[0] !== name) return machine === "" ? "a machine that does not tell its name" : machine;
  const own = membersSchema.safeParse(jsonOf(members.join("\n"))).data?.cluster.name ?? cluster;
  return own === cluster ? undefined : `${name} of the cluster ${own}`;
}
