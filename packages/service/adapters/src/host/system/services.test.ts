import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ownMachine } from "../../system/own-machine.ts";
import { commandShell } from "../../system/command-shell.ts";
import { servicesCommand, servicesIn } from "./services.ts";

const answer = (stdout: string, status = 0, stderr = "") => ({ status, stdout, stderr });

const complete = `== processes
/proc/1/comm:systemd
/proc/2/comm:kthreadd
/proc/70/comm:dnsmasq
/proc/71/comm:ceph-osd
/proc/72/comm:nfsd
== namespaces
lrwxrwxrwx 1 root root 0 Dec  1 00:00 /proc/self/ns/net -> net:[1]
lrwxrwxrwx 1 root root 0 Dec  1 00:00 /proc/70/ns/net -> net:[1]
lrwxrwxrwx 1 root root 0 Dec  1 00:00 /proc/71/ns/net -> net:[2]
lrwxrwxrwx 1 root root 0 Dec  1 00:00 /proc/72/ns/net
== commands
/proc/70/comm:dnsmasq\t--conf-file=/etc/lan:1.conf\t
== lxc
/proc/900/cmdline
== boot
b-1
== forwarding
1
0
== targets
/sys/kernel/config/target/iscsi/iqn.2026-01.org.example:disks/tpgt_1/enable
/sys/kernel/config/nvmet/ports/1/subsystems/fast
== addresses
2: eth0    inet 192.0.2.7/24 brd 192.0.2.255 scope global eth0
ok
== exports
/srv/vms\t192.0.2.0/24(rw,sync)
ok
== volumes
== end
`;

describe("the answer of a host about its services", () => {
  it("is parsed section by section, without processes in other network namespaces", () => {
    expect(servicesIn(answer(complete))).toEqual({
      known: true,
      value: {
        processes: [
          { name: "systemd" },
          { name: "kthreadd" },
          { name: "dnsmasq", words: ["dnsmasq", "--conf-file=/etc/lan:1.conf", ""] },
          { name: "nfsd" },
          { name: "lxc monitor" },
        ],
        sockets: { known: false, why: "/proc/net/tcp cannot be read" },
        nfsExports: { known: true, value: ["/srv/vms"] },
        glusterVolumes: { known: false, why: "/var/lib/glusterd/vols cannot be read" },
        targets: ["iqn.2026-01.org.example:disks", "fast"],
        isForwarding: true,
        addresses: { known: true, value: ["192.0.2.7"] },
        bootId: "b-1",
        networkNamespace: "net:[1]",
      },
    });
  });

  it("is valid only if it is complete and contains all processes", () => {
    expect(servicesIn(answer("", 255, "Connection closed"))).toEqual({
      known: false,
      why: "no command could be run on the host: Connection closed",
    });
    expect(servicesIn(answer(complete.replace("== end", "")))).toMatchObject({ known: false });
    expect(servicesIn(answer(complete.replace("kthreadd", "sleep")))).toMatchObject({ known: false });
  });

  const seesKernel = existsSync("/proc/2/comm") && readFileSync("/proc/2/comm", "utf8") === "kthreadd\n";
  it.skipIf(!seesKernel)("comes from a real shell, and contains a running server", async () => {
    const folder = mkdtempSync(join(tmpdir(), "tl-serves-"));
    const program = join(folder, "ceph-osd");
    symlinkSync("/bin/sleep", program);
    const server = spawn(program, ["60"]);
    try {
      await once(server, "spawn");
      const shell = commandShell("here", ["env"]);
      const result = await shell.run(servicesCommand, { timeoutMs: 30_000, signal: AbortSignal.timeout(30_000) });
      const { ownMachine: machine } = ownMachine();
      const answers = servicesIn(result);
      expect(answers).toMatchObject({
        known: true,
        value: { bootId: machine?.bootId, networkNamespace: machine?.namespace },
      });
      expect(answers.known && answers.value.processes.map(({ name }) => name)).toContain("ceph-osd");
    } finally {
      server.kill();
      rmSync(folder, { recursive: true });
    }
  });
});
