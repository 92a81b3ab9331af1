import type { SavedFile } from "@trunkline/importers";

const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, at) => at + 1);

/** vPC pairs of NX-OS with 48 host ports and 200 VLANs, below one pair with the HSRP gateways. Descriptions name the cables. */
export function generatedConfigs(switches: number): readonly SavedFile[] {
  const pairs = Math.ceil(switches / 2);
  return numbers(pairs).flatMap((pair) =>
    [1, 2].map((side) => {
      const lines = [
        `hostname sw${pair}-${side}`,
        "feature vpc",
        ...numbers(200).flatMap((vlan) => [`vlan ${100 + vlan}`, `  name net${vlan}`]),
        `vpc domain ${pair}`,
        ...group(1, "vpc peer-link", "Ethernet1/49", "peer link"),
        ...(pair === 1
          ? [
              ...numbers(pairs)
                .slice(1)
                .flatMap((other) => group(other, `vpc ${other}`, `Ethernet2/${other}`, `sw${other}-${side} Eth1/50`)),
              ...numbers(200).flatMap((vlan) => [
                `interface Vlan${100 + vlan}`,
                "  no shutdown",
                `  ip address 10.0.${vlan}.${1 + side}/24`,
                "  hsrp 1",
                `    ip 10.0.${vlan}.1`,
              ]),
            ]
          : [
              ...group(2, "vpc 2", "Ethernet1/50", `sw1-${side} Eth2/${pair}`),
              ...numbers(48).flatMap((port) => [
                `interface Ethernet1/${port}`,
                `  description esx${pair}-${port} vmnic${side}`,
                ...trunk,
              ]),
            ]),
      ];
      return { name: `sw${pair}-${side}`, text: lines.join("\n") };
    }),
  );
}

/** Trunks allow VLANs 2 to 4094, because the longest list is the most expensive one to process. */
const trunk = ["  switchport mode trunk", "  switchport trunk allowed vlan 2-4094", "  mtu 9216"];

const group = (number: number, vpc: string, port: string, description: string): readonly string[] => [
  `interface port-channel${number}`,
  ...trunk,
  `  ${vpc}`,
  `interface ${port}`,
  `  description ${description}`,
  ...trunk,
  `  channel-group ${number} mode active`,
];
