import { attribute, find, findAll } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, present, required } from "./values.ts";

export interface DomainNic {
  readonly mac: string;
  /** The `type` attribute, for example "bridge", "network", "direct", "hostdev" or "vhostuser". */
  readonly kind: string;
  readonly bridge?: string;
  readonly network?: string;
  readonly portGroup?: string;
  readonly device?: string;
  /** Without tags, the port's configuration applies. One tag means an access port unless `trunk` is true. */
  readonly vlanTags: readonly number[];
  /** VLAN of untagged frames on a trunk. */
  readonly nativeVlan?: number;
  readonly trunk: boolean;
  readonly virtualPort?: string;
  readonly portProfile?: string;
  /** Open vSwitch's iface-id, which identifies the port after a migration. */
  readonly interfaceId?: string;
  readonly model?: string;
  readonly mtu?: number;
  /**
   * `transient` interfaces are unplugged for a migration while their `persistent` partner stays connected
   * (formatdomain, "Teaming").
   */
  readonly teaming?: string;
  readonly target?: string;
  /** `down`: the guest sees a NIC without a cable. */
  readonly linkState?: string;
  /** `yes`: the port reaches no other isolated port of its bridge. */
  readonly isolated?: string;
}

export function readNics(devices: XmlElement | undefined): readonly DomainNic[] {
  return findAll(devices, "interface").map((nic) => {
    const source = find(nic, "source");
    const vlan = find(nic, "vlan");
    const tags = findAll(vlan, "tag");
    const virtualPort = find(nic, "virtualport");
    const parameters = find(virtualPort, "parameters");
    const native = tags.find((tag) => attribute(tag, "nativeMode") !== undefined);
    return {
      mac: required(attribute(find(nic, "mac"), "address"), "MAC address of an <interface>").toLowerCase(),
      kind: required(attribute(nic, "type"), "type of an <interface>"),
      ...present("bridge", attribute(source, "bridge")),
      ...present("network", attribute(source, "network")),
      ...present("portGroup", attribute(source, "portgroup")),
      ...present("device", attribute(source, "dev")),
      vlanTags: tags.map(vlanOf),
      ...present("nativeVlan", native === undefined ? undefined : vlanOf(native)),
      // Several tags always mean a trunk (formatdomain, "Setting VLAN tag").
      trunk: attribute(vlan, "trunk") === "yes" || tags.length > 1,
      ...present("virtualPort", attribute(virtualPort, "type")),
      ...present("portProfile", attribute(parameters, "profileid")),
      ...present("interfaceId", attribute(parameters, "interfaceid")),
      ...present("model", attribute(find(nic, "model"), "type")),
      ...present("mtu", integerOf(attribute(find(nic, "mtu"), "size"), "The MTU of an <interface>")),
      ...present("teaming", attribute(find(nic, "teaming"), "type")),
      ...present("isolated", attribute(find(nic, "port"), "isolated")),
      ...present("linkState", attribute(find(nic, "link"), "state")),
      ...present("target", attribute(find(nic, "target"), "dev")),
    };
  });
}

function vlanOf(tag: XmlElement): number {
  return required(integerOf(attribute(tag, "id"), "A VLAN tag"), "id of a VLAN tag");
}
