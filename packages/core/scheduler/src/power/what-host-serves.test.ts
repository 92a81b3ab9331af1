import { known, unknown } from "@trunkline/migration";
import type { HostProcess } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { whatHostServes, whyServing } from "./what-host-serves.ts";
import type { HostAnswers } from "./what-host-serves.ts";

const ordinary: readonly HostProcess[] = [
  "systemd",
  "kthreadd",
  "sshd",
  "libvirtd",
  "virtlogd",
  "iscsid",
  "glusterfs",
  "rpcbind",
  "rpc.statd",
  "nfsv4.1-svc",
  "chronyd",
  "kvm-nx-lpage-re",
  "drbd-reissue",
  "containerd",
  "dockerd",
  "lxcfs",
].map((name) => ({ name }));

const answers = (change: Partial<HostAnswers> = {}): HostAnswers => ({
  processes: ordinary,
  sockets: known({ sockets: [], programs: new Map(), clientPorts: [32_768, 60_999], sshPort: undefined }),
  harmlessServices: [],
  nfsExports: unknown("there is no such file"),
  glusterVolumes: unknown("there is no such folder"),
  targets: [],
  isForwarding: true,
  addresses: known(["192.0.2.1", "192.168.122.1"]),
  gatewayAddresses: [],
  vms: ["web1"],
  isController: false,
  managedSystems: [],
  ...change,
});

const running = (...processes: readonly (string | HostProcess)[]): HostAnswers =>
  answers({
    processes: [...ordinary, ...processes.map((each) => (typeof each === "string" ? { name: each } : each))],
  });

const served = (given: HostAnswers): string => {
  const services = whatHostServes(known(given));
  return services.kind === "serves" ? services.what.join("; ") : services.kind;
};

describe("what a host serves", () => {
  it("is nothing for a host that only runs VMs and uses storage of others", () => {
    const own = [
      { name: "dnsmasq", words: ["/usr/sbin/dnsmasq", "--conf-file=/var/lib/libvirt/dnsmasq/default.conf"] },
      { name: "qemu-system-x86", words: ["/usr/bin/qemu-system-x86_64", "-name", "guest=web1,debug-threads=on", "-S"] },
      { name: "qemu-system-x86", words: ["/usr/bin/qemu-system-x86_64", "-S", "-machine", "none,accel=kvm:tcg"] },
      { name: "node", words: ["node", "/opt/exporter/main.js"] },
    ];
    expect(whatHostServes(known(running(...own)))).toEqual({ kind: "nothing" });
  });

  it.each([
    ["ceph-osd", "Ceph (ceph-osd)"],
    ["ceph-mon", "Ceph (ceph-mon)"],
    ["glusterfsd", "Gluster (glusterfsd)"],
    ["ganesha.nfsd", "NFS (ganesha.nfsd)"],
    ["tgtd", "iSCSI or NVMe targets (tgtd)"],
    ["reactor_0", "iSCSI or NVMe targets (reactor_0)"],
    ["drbd_w_r0", "DRBD (drbd_w_r0)"],
    ["beegfs-storage/", "storage (beegfs-storage/)"],
    ["beegfs-meta/Mai", "storage (beegfs-meta/Mai)"],
    ["smbd", "Samba (smbd)"],
    ["containerd-shim", "containers (containerd-shim)"],
    ["conmon", "containers (conmon)"],
    ["lxc monitor", "containers (lxc monitor)"],
    ["kubelet", "a container cluster (kubelet)"],
    ["keepalived", "a shared address (keepalived)"],
    ["named", "DNS (named)"],
    ["kea-dhcp4", "DHCP (kea-dhcp4)"],
    ["postgres", "a database (postgres)"],
    ["pmxcfs", "Proxmox VE, which manages the host (pmxcfs)"],
  ])("detects %s", (name, text) => {
    expect(served(running(name))).toBe(text);
  });

  it("names each role once, with all of its processes", () => {
    expect(served(running("ceph-osd", "ceph-mon", "ceph-osd"))).toBe("Ceph (ceph-mon, ceph-osd)");
  });

  it("includes NFS and Gluster servers only if they export something, and is unknown if the exports cannot be read", () => {
    const nfs = running("nfsd");
    expect(served({ ...nfs, nfsExports: known([]) })).toBe("nothing");
    expect(served({ ...nfs, nfsExports: known(["/srv/vms"]) })).toBe("the NFS export /srv/vms");
    expect(served(nfs)).toBe("unknown");
    expect(served({ ...running("glusterd"), glusterVolumes: known([]) })).toBe("nothing");
    expect(served({ ...running("glusterd"), glusterVolumes: known(["vms"]) })).toBe("the Gluster volume vms");
    // A proven service takes precedence over an unknown one.
    expect(served(running("nfsd", "ceph-osd"))).toBe("Ceph (ceph-osd)");
  });

  it("includes routing only if the host forwards packets", () => {
    const router = running("zebra", "bgpd");
    expect(served(router)).toBe("routing (bgpd, zebra)");
    expect(served({ ...router, isForwarding: false })).toBe("nothing");
    const gateway = answers({ gatewayAddresses: ["192.0.2.1", "192.0.2.129"] });
    expect(served(gateway)).toBe("the default gateway 192.0.2.1");
    expect(served({ ...gateway, addresses: unknown("ip is missing") })).toBe("unknown");
    expect(served({ ...gateway, isForwarding: false, addresses: unknown("ip is missing") })).toBe("nothing");
  });

  it("includes VMs that libvirt does not list", () => {
    const proxmox = { name: "kvm", words: ["/usr/bin/kvm", "-id", "100", "-name", "mail,debug-threads=on"] };
    expect(served(running(proxmox))).toBe("the VM mail, which libvirt does not list");
    const session = { name: "qemu-kvm", words: ["/usr/libexec/qemu-kvm", "-name", "guest=a,,b,debug-threads=on"] };
    expect(served(running(session))).toBe("the VM a,b, which libvirt does not list");
    expect(served({ ...running(session), vms: ["a,b"] })).toBe("nothing");
  });

  it("includes the Trunkline controller, detected by its machine or by the command line of another controller", () => {
    expect(served(answers({ isController: true }))).toBe("this Trunkline controller");
    const other = { name: "MainThread", words: ["node", "/opt/trunkline/cli.js", "serve", "--config", "x"] };
    for (const name of ["node", "MainThread", "node-MainThread"])
      expect(served(running({ ...other, name }))).toBe("a Trunkline controller (trunkline serve)");
  });

  it("is unknown if the connections cannot be read", () => {
    expect(served(answers({ sockets: unknown("awk is missing") }))).toBe("unknown");
  });

  it("does not include the agents of a system whose VMs Trunkline manages", () => {
    expect(served(running("nova-compute"))).toBe("OpenStack, which manages the host (nova-compute)");
    expect(served({ ...running("nova-compute"), managedSystems: ["OpenStack"] })).toBe("nothing");
  });

  it("is unknown if the host could not be asked, and each reason names the setting that overrides it", () => {
    const silent = whatHostServes(unknown("connection refused"));
    expect(silent).toEqual({ kind: "unknown", why: "connection refused" });
    for (const services of [silent, { kind: "serves", what: ["Ceph"] } as const])
      expect(whyServing(services)).toContain("serves: nothing");
    expect(whyServing({ kind: "nothing" })).toBeNull();
  });
});
