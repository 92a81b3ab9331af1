import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostDestination } from "./host-destination.ts";

describe("the address of a host", () => {
  it.each([
    ["kvm1", "kvm1", "qemu+ssh://kvm1/system"],
    ["KVM1", "KVM1", "qemu+ssh://KVM1/system"],
    [" root@kvm2\n", "kvm2", "qemu+ssh://root@kvm2/system"],
    ["admin@kvm3.example.org", "kvm3", "qemu+ssh://admin@kvm3.example.org/system"],
    ["kvm_3.example.org.", "kvm_3", "qemu+ssh://kvm_3.example.org./system"],
    ["ssh://admin@kvm4:2222", "kvm4", "qemu+ssh://admin@kvm4:2222/system"],
    ["ssh://kvm4/", "kvm4", "qemu+ssh://kvm4/system"],
    ["kvm4:2222", "kvm4", "qemu+ssh://kvm4:2222/system"],
    ["10.0.20.11", "10.0.20.11", "qemu+ssh://10.0.20.11/system"],
    ["root@10.0.20.11/24", "10.0.20.11", "qemu+ssh://root@10.0.20.11/system"],
    ["fd00::2", "fd00::2", "qemu+ssh://[fd00::2]/system"],
    ["root@[fd00::2]", "fd00::2", "qemu+ssh://root@[fd00::2]/system"],
    ["ssh://[fd00::2]:2222", "fd00::2", "qemu+ssh://[fd00::2]:2222/system"],
    ["EXAMPLE\\anna@kvm1", "kvm1", "qemu+ssh://EXAMPLE%5Canna@kvm1/system"],
    ["anna@example.org@kvm1", "kvm1", "qemu+ssh://anna%40example.org@kvm1/system"],
    ["ssh://anna%40example.org@kvm1", "kvm1", "qemu+ssh://anna%40example.org@kvm1/system"],
    ["qemu+tls://kvm5.example.org/system", "kvm5", "qemu+tls://kvm5.example.org/system"],
    ["qemu+ssh://root@kvm5", "kvm5", "qemu+ssh://root@kvm5/system"],
    ["qemu+ssh://root@[fd00::2]/system?keyfile=/k", "fd00::2", "qemu+ssh://root@[fd00::2]/system?keyfile=/k"],
    ["qemu:///system", undefined, "qemu:///system"],
    ["qemu+unix:///system?socket=/run/other", undefined, "qemu+unix:///system?socket=/run/other"],
  ])("%j becomes host %s with URI %s", (text, name, uri) => {
    const found = hostDestination(text);
    expect({ name: found.name, uri: found.uri }).toEqual({ name, uri });
  });

  it("also returns the full name with its domain", () => {
    expect(hostDestination("root@kvm3.dc1.example.org").fullName).toBe("kvm3.dc1.example.org");
  });

  it.each([
    ["", "it is empty"],
    ["kvm1 -p 2222", "it contains spaces"],
    ["root@", "the host name is missing"],
    ["@kvm1", "is not a valid user name"],
    ["-v", "is not a valid host name"],
    ["-oProxyCommand=x@kvm1", "is not a valid user name"],
    ["kvm1,kvm2", 'a host name cannot contain ","'],
    ["kvm1:/var/lib", '"kvm1:/var/lib" is neither a host name nor an IP address'],
    ["kvm1:99999", "the port 99999 is not valid"],
    ["10.0.20", "10.0.20 is neither a host name nor an IP address"],
    ["10.0.20.300", "10.0.20.300 is neither a host name nor an IP address"],
    ["fe80::1%eth0", "an IPv6 address with a zone"],
    ["[kvm1]", "in brackets is not an IPv6 address"],
    ["ssh://root:secret@kvm1", "it contains a password"],
    ["qemu+ssh://root:secret@kvm1/system", "it contains a password"],
    ["https://kvm1:8006", "https:// is not a connection to QEMU"],
    ["xen+ssh://kvm1/", "xen:// is not a connection to QEMU"],
    ["qemu+libssh2://kvm1/system", "the transport libssh2 is not supported"],
    ["qemu+ssh:///system", "ssh needs a host"],
    ["qemu+unix://kvm1/system", "a unix socket has no host"],
  ])("%j is invalid: %s", (text, why) => {
    expect(() => hostDestination(text)).toThrow(
      expect.objectContaining({ code: "host.invalid", message: expect.stringContaining(why) }),
    );
  });

  it("keeps any user, host and port in the URI", async () => {
    const label = fc.stringMatching(/^[a-z][a-z0-9-]{0,20}$/);
    const user = fc
      .string({ minLength: 1, maxLength: 20 })
      .filter((text) => /^[^\s-]\S*$/.test(text) && !text.includes("://"));
    const host = fc.oneof(
      fc.array(label, { minLength: 1, maxLength: 4 }).map((labels) => labels.join(".")),
      fc.ipV4(),
    );
    await fc.assert(
      fc.property(user, host, fc.integer({ min: 1, max: 65_535 }), (login, address, port) => {
        const url = new URL(hostDestination(`${login}@${address}:${port}`).uri);
        expect([decodeURIComponent(url.username), url.hostname, url.port]).toEqual([login, address, String(port)]);
      }),
      { numRuns: 300 },
    );
  });
});
