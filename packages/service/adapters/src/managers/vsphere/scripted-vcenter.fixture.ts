/**
 * A vCenter with the parts that VMware's simulator lacks: pages, teaming, neighbours, running tasks and checks. Its
 * answers are model-written after the types of the API, because no public recording has them.
 */
import type { Connect } from "../https.ts";
import { fieldsXml, find, findAll, parseXml, textAt } from "./xml.ts";
import type { Element, Fields } from "./xml.ts";

export const ref = (type: string, id: string) => ({ reference: { type, id } });

type Properties = Record<string, Fields[string]>;

const card = (number: number): Fields => ({
  key: `pnic${number}`,
  device: `vmnic${number}`,
  linkSpeed: { speedMb: 10_000 },
});
const order = (active: string, standby: string): Fields => ({
  nicTeaming: { nicOrder: { activeNic: active, standbyNic: standby } },
});

const host = (name: string): Properties => ({
  name,
  "runtime.connectionState": "connected",
  "summary.hardware.cpuMhz": 2_000,
  "summary.hardware.numCpuCores": 4,
  "summary.quickStats.overallCpuUsage": 2_000,
  "configManager.networkSystem": ref("HostNetworkSystem", `network-${name}`),
  "config.network.pnic": { PhysicalNic: [card(0), { key: "pnic1", device: "vmnic1" }, card(2), card(3), card(4)] },
  "config.network.vswitch": { HostVirtualSwitch: { name: "vSwitch0", mtu: 1500, pnic: ["pnic0", "pnic1"] } },
  "config.network.portgroup": {
    HostPortGroup: {
      computedPolicy: order("vmnic0", "vmnic1"),
      spec: { name: "Web%2f1", vlanId: 10, vswitchName: "vSwitch0" },
    },
  },
  "config.network.proxySwitch": {
    HostProxySwitch: {
      dvsUuid: "50 01",
      dvsName: "dvs",
      uplinkPort: { key: "4", value: "Uplink 1" },
      mtu: 9000,
      pnic: ["pnic2", "pnic3", "pnic4"],
      spec: {
        backing: {
          pnicSpec: [2, 3, 4].map((number) => ({
            pnicDevice: `vmnic${number}`,
            uplinkPortKey: number,
            uplinkPortgroupKey: "uplinks",
          })),
        },
      },
      hostLag: { lagKey: "1", lagName: "lag1", uplinkPort: [{ key: "2" }, { key: "3" }] },
    },
  },
});

export const portGroup = (key: string, name: string, more: Fields = {}): Properties => ({
  name,
  config: {
    key,
    distributedVirtualSwitch: ref("VmwareDistributedVirtualSwitch", "dvs-1"),
    defaultPortConfig: {
      vlan: { $type: "VmwareDistributedVirtualSwitchVlanIdSpec", vlanId: 20 },
      uplinkTeamingPolicy: { uplinkPortOrder: { activeUplinkPort: "lag1", standbyUplinkPort: "Uplink 1" } },
    },
    description: "the password is hunter2",
    ...more,
  },
});

const vm = (number: number, hostKey: string, backing: Fields): Properties => ({
  name: `vm${number}`,
  "runtime.host": ref("HostSystem", hostKey),
  "runtime.powerState": "poweredOn",
  "runtime.connectionState": "connected",
  "config.instanceUuid": `50000000-0000-4000-8000-00000000000${number}`,
  "config.hardware.memoryMB": 1_024,
  "config.hardware.device": {
    VirtualDevice: [
      { key: 2000, backing: { fileName: "[hunter2] disk.vmdk" } },
      { key: 4000, backing, connectable: { connected: true }, macAddress: `00:50:56:00:00:0${number}` },
    ],
  },
});

const services = [
  "rootFolder",
  "propertyCollector",
  "viewManager",
  "sessionManager",
  "authorizationManager",
  "taskManager",
  "vmProvisioningChecker",
];

export class ScriptedVcenter {
  readonly objects = new Map<string, { readonly type: string; readonly values: Properties }>();
  /** The bodies of all requests. */
  readonly requests: string[] = [];
  readonly unreadable = new Set<string>();
  /** The names of the methods that end with a fault, and the faults. */
  readonly faults = new Map<string, string>();
  checkResult: Fields = {};
  ports: readonly Fields[] = [];
  /** Replaces the neighbours of a host. */
  hintsOf: ((host: string) => readonly Fields[]) | undefined;
  #isLoggedIn = false;
  #updates: Fields[] = [];
  #rest: readonly Fields[] = [];

  constructor() {
    const members = [ref("HostSystem", "host-1"), ref("HostSystem", "host-2")];
    const configurationEx = {
      drsConfig: { enabled: true, defaultVmBehavior: "manual" },
      rule: {
        $type: "ClusterVmHostRuleInfo",
        name: "licence",
        enabled: true,
        mandatory: true,
        vmGroupName: "vms",
        affineHostGroupName: "hosts",
      },
      group: [
        { name: "vms", vm: ref("VirtualMachine", "vm-1") },
        { name: "hosts", host: members[0] },
      ],
    };
    this.put("ClusterComputeResource", "domain-c1", {
      name: "prod",
      resourcePool: ref("ResourcePool", "pool-1"),
      host: { ManagedObjectReference: members },
      configurationEx,
    });
    for (const number of [1, 2]) this.put("HostSystem", `host-${number}`, host(`esx${number}`));
    this.put("VmwareDistributedVirtualSwitch", "dvs-1", { name: "dvs", uuid: "50 01" });
    this.put("DistributedVirtualPortgroup", "group-1", portGroup("group-1", "DB"));
    this.put("VirtualMachine", "vm-1", vm(1, "host-1", { deviceName: "Web%2f1" }));
    this.put("VirtualMachine", "vm-2", vm(2, "host-2", { port: { portgroupKey: "group-1", portKey: "7" } }));
    this.put("VirtualMachine", "vm-3", vm(3, "host-2", { opaqueNetworkId: "segment" }));
  }

  readonly connect: Connect = () => ({
    host: "vcenter",
    send: async ({ body = "" }) => {
      this.requests.push(body);
      const [call = parseXml(body)] = find(parseXml(body), "Body")?.children ?? [];
      const isOpen = this.#isLoggedIn || ["RetrieveServiceContent", "Login"].includes(call.name);
      const fault = this.faults.get(call.name) ?? (isOpen ? undefined : "NotAuthenticated");
      const answer =
        fault === undefined
          ? { [`${call.name}Response`]: { returnval: this.#answer(call) } }
          : { "soapenv:Fault": { faultstring: "It failed.", detail: { [`${fault}Fault`]: { $type: fault } } } };
      const text = fieldsXml({ "soapenv:Envelope": { "soapenv:Body": answer } });
      return await Promise.resolve({
        status: fault === undefined ? 200 : 500,
        reason: "",
        cookies: ["session=cookie"],
        text,
      });
    },
    close: () => undefined,
  });

  put(type: string, id: string, values: Properties): void {
    this.objects.set(id, { type, values });
    this.#updates.push(this.#update("enter", id, values));
  }

  change(id: string, values: Properties): void {
    Object.assign(this.objects.get(id)?.values ?? {}, values);
    this.#updates.push(this.#update("modify", id, values));
  }

  remove(id: string): void {
    this.#updates.push(this.#update("leave", id, {}));
    this.objects.delete(id);
  }

  expireSession(): void {
    this.#isLoggedIn = false;
  }

  #update(kind: string, id: string, values: Properties): Fields {
    const changeSet = Object.entries(values).map(([name, val]) => ({ name, op: "assign", val }));
    return { kind, obj: ref(this.objects.get(id)?.type ?? "", id), changeSet };
  }

  #answer(call: Element): Fields[string] {
    switch (call.name) {
      case "RetrieveServiceContent":
        return {
          ...Object.fromEntries(
            services.map((name) => [name, ref(name === "taskManager" ? "TaskManager" : name, name)]),
          ),
          about: { version: "8.0.3", apiType: "VirtualCenter", apiVersion: "8.0.3.0" },
        };
      case "Login":
        this.#isLoggedIn = true;
        return { key: "session-key" };
      case "HasPrivilegeOnEntities":
        return findAll(call, "entity").map(({ type = "", text }) => ({
          entity: ref(type, text),
          privAvailability: { isGranted: !this.unreadable.has(text) },
        }));
      case "CreateContainerView":
        return ref("ContainerView", "session[session-key]view");
      case "CreateFilter":
        this.#updates = [...this.objects].map(([id, { values }]) => this.#update("enter", id, values));
        return ref("PropertyFilter", "filter");
      case "WaitForUpdatesEx": {
        const objectSet = this.#updates.splice(0, 3);
        return objectSet.length === 0
          ? undefined
          : { version: "1", filterSet: { objectSet }, truncated: this.#updates.length > 0 };
      }
      case "RetrievePropertiesEx":
        this.#rest = this.#contents(call);
        return this.#page();
      case "ContinueRetrievePropertiesEx":
        return this.#page();
      case "FetchDVPorts":
        return this.ports;
      case "QueryNetworkHint":
        if (this.hintsOf !== undefined) return this.hintsOf(textAt(call, "_this")?.replace("network-", "") ?? "");
        return [
          {
            device: "vmnic0",
            subnet: { vlanId: 10, ipSubnet: "10.0.0.1-10.0.0.9" },
            connectedSwitchPort: { devId: "leaf1(FDO1)", portId: "Ethernet1/1" },
          },
          {
            device: "vmnic2",
            lldpInfo: {
              chassisId: "00:1c:73:00:00:01",
              portId: "517",
              parameter: [
                { key: "System Name", value: "leaf2" },
                { key: "Port Description", value: "xe-0/0/2" },
              ],
            },
          },
        ];
      case "CheckRelocate_Task":
        this.objects.set("check", {
          type: "Task",
          values: { info: { state: "success", result: { CheckResult: this.checkResult } } },
        });
        return ref("Task", "check");
      default:
        return undefined;
    }
  }

  #contents(call: Element): readonly Fields[] {
    const only =
      find(call, "specSet.objectSet.selectSet") === undefined ? textAt(call, "specSet.objectSet.obj") : undefined;
    return findAll(call, "specSet.propSet").flatMap((spec) =>
      [...this.objects].flatMap(([id, { type, values }]) => {
        if (type !== textAt(spec, "type") || (only ?? id) !== id) return [];
        const propSet = findAll(spec, "pathSet").flatMap(({ text: name }) =>
          name in values ? [{ name, val: values[name] }] : [],
        );
        return [{ obj: ref(type, id), propSet }];
      }),
    );
  }

  #page(): Fields {
    const [objects, ...rest] = this.#rest;
    this.#rest = rest;
    return { token: rest.length > 0 ? "more" : undefined, objects };
  }
}
