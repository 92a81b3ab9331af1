/** Inventories that contain only hosts, in the formats that administrators already have. */
import { describe, expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import { parseInventory } from "./read-inventory.ts";

const hostsOf = (text: string): Readonly<Record<string, string>> =>
  Object.fromEntries(parseInventory(text, "hosts").hosts.map(({ name, uri }) => [name, uri]));

function problemsOf(text: string): readonly string[] {
  try {
    parseInventory(text, "hosts");
  } catch (error) {
    if (error instanceof TrunklineError && error.code === "inventory.invalid")
      return error.details["problems"] as string[];
    throw error;
  }
  return [];
}

describe("the same three hosts", () => {
  const expectedHosts = {
    kvm1: "qemu+ssh://kvm1/system",
    kvm2: "qemu+ssh://root@10.0.0.2/system",
    kvm3: "qemu+ssh://admin@kvm3.example.org:2222/system",
  };

  it.each([
    ["hosts in YAML", "hosts: [kvm1, { name: kvm2, uri: root@10.0.0.2 }, 'ssh://admin@kvm3.example.org:2222']"],
    [
      "a plain list in YAML",
      "- kvm1\n- name: kvm2\n  uri: qemu+ssh://root@10.0.0.2/system\n- admin@kvm3.example.org:2222\n",
    ],
    [
      "an Ansible inventory",
      `; before any group
kvm1
[hypervisors]
kvm2 ansible_host=10.0.0.2 ansible_user=root ansible_port=''   # the second one
kvm3.example.org
[hypervisors:vars]
ansible_user = admin
ansible_port = 2222
[all:vars]
ansible_python_interpreter="/usr/bin/python3 -s"
[racks:children]
hypervisors
`,
    ],
    [
      "an Ansible inventory in YAML",
      `all:
  vars: { ansible_user: nobody }
  children:
    hypervisors:
      hosts:
        kvm2: { ansible_host: 10.0.0.2, ansible_user: root }
        kvm3.example.org: { ansible_port: 2222 }
      vars: { ansible_user: admin }
    others:
      hosts: { kvm1: { ansible_user: "" } }
`,
    ],
    [
      "the output of ansible-inventory --list",
      JSON.stringify({
        _meta: {
          hostvars: {
            kvm2: { ansible_host: "10.0.0.2", ansible_user: "root" },
            "kvm3.example.org": { ansible_port: 2222, ansible_user: "admin" },
          },
        },
        all: { children: ["ungrouped", "hypervisors"] },
        ungrouped: { hosts: ["kvm1"] },
        hypervisors: { hosts: ["kvm2", "kvm3.example.org"] },
      }),
    ],
  ])("are read from %s", (_what, text) => {
    expect(hostsOf(text)).toEqual(expectedHosts);
  });
});

describe("a plain list of hosts", () => {
  it.each([
    ["one host per line", "# our hosts\nkvm1\r\nroot@kvm2   # new\n\n10.0.0.3\n", ["kvm1", "kvm2", "10.0.0.3"]],
    ["a single host", "kvm1", ["kvm1"]],
    ["addresses", "[fd00::1]\nfd00::2\n", ["fd00::1", "fd00::2"]],
    ["the output of ansible GROUP --list-hosts", "  hosts (2):\n    kvm1\n    kvm2\n", ["kvm1", "kvm2"]],
    [
      "ranges",
      "kvm[08:10].example.org\nrack-[a:b]\nold[1:5:2]\n",
      ["kvm08", "kvm09", "kvm10", "rack-a", "rack-b", "old1", "old3", "old5"],
    ],
    ["a host in two groups", "[a]\nkvm1\n[b]\nkvm1\n", ["kvm1"]],
    [
      "hosts with the same first label",
      "kvm1.dc1.example.org\nkvm1.dc2.example.org\nkvm2.dc1.example.org\n",
      ["kvm1.dc1.example.org", "kvm1.dc2.example.org", "kvm2"],
    ],
  ])("can contain %s", (_what, text, names) => {
    expect(Object.keys(hostsOf(text))).toEqual(names);
  });

  it("uses the libvirt of this machine for local connections of Ansible", () => {
    expect(hostsOf("localhost ansible_connection=local\n")).toEqual({ localhost: "qemu:///system" });
  });

  it("reports all errors at once with their lines", () => {
    const text = `kvm1 kvm2
kvm3 ansible_connection=winrm
kvm4
kvm5 ansible_host={{ address }}
[web:hosts:all]
kvm[5:3]
kvm6 ansible_ssh_common_args='-o ProxyCommand="ssh -W %h:%p gate"'
kvm/7
`;
    expect(problemsOf(text)).toEqual([
      expect.stringMatching(/^hosts:1: "kvm2" after kvm1 is not valid: write one host per line/),
      expect.stringMatching(/^hosts:2: kvm3: ansible_connection winrm is not supported/),
      expect.stringMatching(/^hosts:4: kvm5: ansible_host contains a template/),
      expect.stringMatching(/^hosts:5: \[web:hosts:all\] is not a group/),
      expect.stringMatching(/^hosts:6: the range \[5:3\] is empty/),
      expect.stringMatching(/^hosts:7: kvm6: ansible_ssh_common_args is not supported/),
      expect.stringMatching(/^hosts:8: kvm\/7: .*a host name cannot contain "\/"/),
    ]);
  });

  it("reports the line of an error in YAML, too", () => {
    expect(problemsOf("all:\n  hosts:\n    kvm1:\n    kvm2: { ansible_connection: winrm }\n")).toEqual([
      expect.stringMatching(/^hosts:4:\d+: kvm2: ansible_connection winrm/),
    ]);
  });
});

describe("hosts in YAML", () => {
  it("keep their settings, and need no URI", () => {
    const text = "hosts: [root@kvm2, { name: kvm3, memoryMiB: 60000, migration: { address: 10.0.20.11/24 } }]";
    expect(parseInventory(text, "hosts").hosts).toEqual([
      { name: "kvm2", uri: "qemu+ssh://root@kvm2/system" },
      { name: "kvm3", uri: "qemu+ssh://kvm3/system", memoryMiB: 60_000, migration: { address: "10.0.20.11" } },
    ]);
  });

  it("are reported with their line if they are invalid", () => {
    expect(problemsOf("hosts:\n  - kvm 1\n  - qemu:///system\n  - { name: kvm3, uri: 'https://kvm3' }\n")).toEqual([
      expect.stringMatching(/^hosts:2:5: hosts\.0: "kvm 1" is not a valid host address: it contains spaces/),
      'hosts:3:5: hosts.1: qemu:///system does not contain the name of a host; write { name: NAME, uri: "qemu:///system" }',
      "hosts:4:24: hosts.2.uri: a libvirt URI such as qemu+ssh://root@host/system",
    ]);
  });

  it.each([
    ["the same URI", "qemu+ssh://root@kvm1/system", "qemu+ssh://root@kvm1/system"],
    ["another user and key", "qemu+ssh://root@kvm1/system", "qemu+ssh://admin@KVM1./system?keyfile=/k"],
    ["this machine twice", "qemu:///system", "qemu+unix:///system"],
  ])("are refused if both have the same address: %s", (_what, first, second) => {
    const text = `hosts: [{ name: a, uri: "${first}" }, { name: b, uri: "${second}" }]`;
    expect(problemsOf(text)).toEqual([
      `a and b are the same host, because both have the URI ${second}; remove one of them`,
    ]);
  });

  it.each([
    ["another port", "qemu+ssh://gate:2201/system", "qemu+ssh://gate:2202/system"],
    ["another socket", "qemu+unix:///system?socket=/run/a", "qemu+unix:///system?socket=/run/b"],
    ["a domain, which may belong to another host", "qemu+ssh://kvm1/system", "qemu+ssh://kvm1.example.org/system"],
    ["the sessions of two users", "qemu+ssh://a@kvm1/session", "qemu+ssh://b@kvm1/session"],
  ])("are accepted if they may differ: %s", (_what, first, second) => {
    expect(problemsOf(`hosts: [{ name: a, uri: "${first}" }, { name: b, uri: "${second}" }]`)).toEqual([]);
  });
});
