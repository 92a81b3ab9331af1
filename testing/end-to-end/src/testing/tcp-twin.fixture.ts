/**
 * A twin of the VMs on the complete host kvm2, which exchanges full-sized packets with the gateway by TCP.
 *
 * A Linux guest under two emulators is too slow. So libvirt attaches the NICs of a paused VM, and tc connects the guest's
 * side of each tap device to a network namespace. The bridge sees only the port that libvirt has configured.
 */
import { addressOf, interfaceXml } from "@trunkline/lab";
import type { CompleteLab, CompleteNic, CompleteVm } from "@trunkline/lab";

/** Echoes one line on port 7. */
const server = `$SIG{CHLD} = "IGNORE";
$all = IO::Socket::IP->new(LocalHost => "::", LocalPort => 7, V6Only => 0, Listen => 9) or die $!;
while (my $one = $all->accept) { next if fork; alarm 60; print $one scalar <$one>; exit }`;

/** Sends a line of four full-sized packets to the address in $0. */
const client = 'printf -v sent %06000d 0; exec 3<>/dev/tcp/$0/7 && cat <<<$sent >&3 && [ "$(cat <&3)" = $sent ]';

export class TcpTwin {
  readonly vm: CompleteVm;
  readonly #lab: CompleteLab;

  constructor(lab: CompleteLab) {
    this.#lab = lab;
    this.vm = { name: "twin", number: 61, nics: lab.topology.vms.flatMap(({ nics }) => nics) };
  }

  /** Ends with all NICs parked. */
  async start(): Promise<void> {
    const { nics } = this.vm;
    await this.#lab.startVm(this.vm, "kvm2");
    await this.#lab.on(
      "kvm2",
      `virsh suspend twin; ip link add parking up type bridge; ip netns add twin; ports=$(virsh domiflist twin)
${nics.map((nic) => this.#wiring(nic)).join("\n")}
ip netns exec twin setsid perl -MIO::Socket::IP -e '${server}' </dev/null >/dev/null 2>&1 &`,
    );
    for (const nic of nics) {
      await this.#lab.on("sw", `ip address replace fd91:${nic.vlan}::254/64 dev br0.${nic.vlan} nodad`);
      if (!(await this.works(nic, true))) throw new Error(`the twin is silent in VLAN ${nic.vlan}`);
      await this.park(nic);
    }
  }

  async stop(): Promise<void> {
    await this.#lab.on(
      "kvm2",
      "virsh 'destroy twin; undefine twin'; ip link delete parking; kill $(ip netns pids twin); ip netns delete twin",
    );
  }

  async plug(nic: CompleteNic): Promise<void> {
    const xml = interfaceXml(this.vm, nic);
    await this.#lab.on("kvm2", `echo '${xml}' >/run/nic.xml\nvirsh update-device twin /run/nic.xml --live`);
  }

  /** Moves the NIC to a bridge without uplinks. */
  async park(nic: CompleteNic): Promise<void> {
    await this.plug({ ...nic, bridge: "parking", isTagged: false });
  }

  /**
   * True if the line returns by IPv4 and by IPv6. The gateway first forgets both addresses.
   * @param isExpected only chooses how long to wait. A slow answer must not count as none, but silence must stay cheap.
   */
  async works(nic: CompleteNic, isExpected: boolean): Promise<boolean> {
    const script = `echoes() {
  ip neighbour flush to $1
  for try in $(seq ${isExpected ? 20 : 1}); do if timeout ${isExpected ? 20 : 6} bash -c '${client}' $1; then return; fi; sleep $((try - 1)); done
  false
}
if echoes ${addressOf(this.vm, nic)} && echoes ${this.#ipv6Of(nic)}; then echo works; fi`;
    return (await this.#lab.on("sw", script)) === "works";
  }

  #ipv6Of({ vlan }: CompleteNic): string {
    return `fd91:${vlan}::${this.vm.number}`;
  }

  /** With one segment for each packet, large segments cannot pass ports of a smaller MTU. */
  #wiring(nic: CompleteNic): string {
    const device = `twin${nic.vlan}`;
    return `set -- $(echo "$ports" | grep -w ${nic.bridge})
ip link add ${device} type veth peer name ${device} address $5 gso_max_segs 1 netns twin
echo 1 >/proc/sys/net/ipv6/conf/${device}/disable_ipv6; ip link set ${device} up
ip -n twin -batch - <<END
link set ${device} up
address add ${addressOf(this.vm, nic)}/24 dev ${device}
address add ${this.#ipv6Of(nic)}/64 dev ${device} nodad
END
tc -batch - <<END
qdisc add dev $1 clsact
qdisc add dev ${device} clsact
filter add dev $1 egress matchall action mirred egress redirect dev ${device}
filter add dev ${device} ingress matchall action mirred ingress redirect dev $1
END`;
  }
}
