/** Reads the VNIs, route targets and static tunnel peers of Junos, in the default switch and in routing instances. */
import { parseVlan } from "@trunkline/fabric";
import { append, remembered } from "@trunkline/model";
import { isIpv4, unreadIn, wholeNumber } from "../switch-config.ts";
import { asNumber, numbersIn, routeTarget, standardTarget, when } from "../tunnel-config.ts";
import type { Doubt, TunnelConfig, VniControl } from "../tunnel-config.ts";
import type { Statement } from "./statements.ts";

interface Setting {
  readonly text: string;
  readonly line: number;
}

/** Returns the first group of the pattern in each setting that matches. */
const found = (settings: readonly Setting[], pattern: RegExp): readonly Setting[] =>
  settings.flatMap(({ text, line }) => {
    const match = pattern.exec(text);
    return match === null ? [] : [{ text: match[1] ?? "", line }];
  });

const below = (settings: readonly Setting[], path: string): readonly Setting[] =>
  settings
    .filter(({ text }) => text.startsWith(`${path} `))
    .map(({ text, line }) => ({ text: text.slice(path.length + 1), line }));

const targetsOf = (settings: readonly Setting[]): readonly string[] =>
  settings.flatMap(({ text }) => routeTarget(text) ?? []);

export function junosTunnel(statements: readonly Statement[]): TunnelConfig | undefined {
  const source = statements.find(({ words }) => words.includes("vtep-source-interface"));
  if (source === undefined) return undefined;
  /** Both by the words that begin their commands. */
  const [instances, domains] = [new Map<string, Setting[]>(), new Map<string, Setting[]>()];
  for (const { words, line } of statements) {
    const depth = words[0] === "routing-instances" ? 2 : 0;
    const isVlan = /^(?:vlans|bridge-domains)$/.test(words[depth] ?? "");
    const end = isVlan ? depth + 2 : depth;
    if (words[0] !== "interfaces")
      append(isVlan ? domains : instances, ["set", ...words.slice(0, end)].join(" "), {
        text: words
          .slice(end)
          .join(" ")
          .replace(/^switch-options /, ""),
        line,
      });
  }
  const paths = new Map<number, string>();
  const vnis = new Map<number, { vni: number; line: number }>();
  for (const [path, own] of domains) {
    const [vlan, mapping] = [
      parseVlan(found(own, /^vlan-id (\d+)$/).at(-1)?.text),
      found(own, /^vxlan vni (\d+)$/).at(-1),
    ];
    if (vlan === undefined) continue;
    paths.set(vlan, path);
    if (mapping !== undefined) vnis.set(vlan, { vni: Number(mapping.text), line: mapping.line });
  }
  const controls = new Map<string, (vni: number) => VniControl>();
  return {
    line: source.line,
    vnis,
    control: (vlan, vni) => {
      const path = paths.get(vlan);
      const instance = path?.split(" ").slice(0, -2).join(" ") ?? "set";
      const [own = [], settings = []] = [domains.get(path ?? ""), instances.get(instance)];
      const control = remembered(controls, instance, () =>
        instanceControl(instance, settings, instances.get("set") ?? [], source.line),
      )(vni);
      const [group] = found(own, /^vxlan multicast-group ([\d.]+)$/);
      const peers = found(own, /^vxlan static-remote-vtep-list (\S+)$/);
      const [unread] = found(
        own,
        /^vxlan (?!vni |ingress-node-replication|multicast-group|static-remote-vtep-list|(?:en|de)capsulate-|unreachable-vtep)(.*)/,
      );
      return {
        ...control,
        map: path === undefined ? undefined : [`${path} vxlan vni ${vni}`],
        doubt: unread === undefined ? control.doubt : unreadIn("about VXLAN", unread.line, `vxlan ${unread.text}`),
        multicast: group && { line: group.line, group: group.text },
        floodList: floodListOf(peers) ?? control.floodList,
        addPeers: (addresses) =>
          addresses.flatMap((address) => [
            `${instance === "set" ? "set switch-options" : instance} remote-vtep-list ${address}`,
            ...when(peers.length > 0, `${path} vxlan static-remote-vtep-list ${address}`),
          ]),
      };
    },
  };
}

const floodListOf = (peers: readonly Setting[]): VniControl["floodList"] =>
  peers[0] && { line: peers[0].line, addresses: new Set(peers.map(({ text }) => text).filter(isIpv4)) };

/** A target of the VNI takes precedence over the automatic one, and that over the target of the instance. */
function instanceControl(
  path: string,
  own: readonly Setting[],
  global: readonly Setting[],
  line: number,
): (vni: number) => VniControl {
  const evpn = below(own, "protocols evpn");
  const floodList = floodListOf(below(own, "remote-vtep-list"));
  if (evpn.length === 0) return () => ({ defects: [], floodList });
  const asn = asNumber(found(global, /^routing-options autonomous-system ([\d.]+)/).at(-1)?.text);
  const lists = below(evpn, "extended-vni-list");
  const members = new Set(lists.flatMap(({ text }) => numbersIn(text)));
  const hasAll =
    lists.some(({ text }) => text === "all") ||
    (lists.length === 0 && found(own, /^instance-type (?:mac-vrf|evpn)$/).length > 0);
  const options = Map.groupBy(below(evpn, "vni-options vni"), ({ text }) => wholeNumber(text.split(" ")[0]));
  const [automatic] = found(own, /^vrf-target auto/);
  const foreign = found(own, /^vrf-target auto import-as (\S+ vni-list \S+)$/).map(({ text }) => text.split(" "));
  const [imported, exported] = [policyTargets(own, global, "import"), policyTargets(own, global, "export")];
  const [unread] = found(
    evpn,
    /^(?!encapsulation vxlan|extended-vni-list|vni-options|default-gateway|duplicate-mac|multicast-mode|no-core-isolation|remote-ip-host|designated-forwarder|traceoptions|assisted-replication|mac-statistics|irb-symmetric|ip-prefix|oism|smet|leave-sync|es-)(.*)/,
  );
  const needed = [
    [own, /^route-distinguisher/, "a route distinguisher for EVPN"],
    [evpn, /^encapsulation /, "VXLAN as the encapsulation of EVPN"],
  ] as const;
  const defects = needed
    .slice(found(global, /^routing-options route-distinguisher-id/).length > 0 ? 1 : 0)
    .flatMap(([settings, pattern, what]) =>
      when(found(settings, pattern).length === 0, { cause: pattern.source, text: `lacks ${what}`, line }),
    );
  return (vni) => {
    const specific = found(options.get(vni) ?? [], /vrf-target (?:export )?(target:\S+)$/).slice(-1);
    const derived = specific.length > 0 ? targetsOf(specific) : when(automatic !== undefined, standardTarget(asn, vni));
    // With an import policy, a target that is only exported must be in that policy.
    const accepted = found(
      options.get(vni) ?? [],
      imported.isPolicy ? /vrf-target (?:import )?(target:\S+)$/ : /(target:\S+)$/,
    );
    const fromOthers = foreign.flatMap(([other, , list]) =>
      when(list === "all" || numbersIn(list).includes(vni), standardTarget(asNumber(other), vni)),
    );
    return {
      defects: [
        ...defects,
        ...when(!hasAll && !members.has(vni), {
          cause: "member",
          text: `does not have VNI ${vni} in its extended-vni-list`,
          line: lists[0]?.line ?? line,
          repair: () => [`${path} protocols evpn extended-vni-list ${vni}`],
        }),
      ],
      doubt:
        unread === undefined
          ? (imported.doubt ?? exported.doubt)
          : unreadIn("about EVPN", unread.line, `evpn ${unread.text}`),
      targets: {
        line: (specific[0] ?? automatic)?.line ?? exported.line ?? line,
        imports: [...(specific.length > 0 ? targetsOf(accepted) : derived), ...fromOthers, ...imported.targets],
        exports: derived.length > 0 ? derived : exported.targets,
        isAutomatic: automatic !== undefined && specific.length === 0,
      },
      addTargets: (imports, exports) => [
        `${path} protocols evpn vni-options vni ${vni} vrf-target target:${exports[0] ?? imports[0]}`,
      ],
    };
  };
}

/** Understands policies whose terms accept or add communities, with an optional last term that rejects. */
function policyTargets(
  own: readonly Setting[],
  global: readonly Setting[],
  direction: "import" | "export",
): { readonly targets: readonly string[]; readonly isPolicy?: true; readonly line?: number; readonly doubt?: Doubt } {
  const policies = below(own, `vrf-${direction}`);
  const plain = found(own, new RegExp(`^vrf-target (?:${direction} )?(target:\\S+)$`)).slice(-1);
  if (policies[0] === undefined) return { targets: targetsOf(plain), line: plain[0]?.line };
  const terms = policies.flatMap(({ text: name }) => [
    ...Map.groupBy(
      below(global, `policy-options policy-statement ${name}`),
      ({ text }) => /^term \S+/.exec(text)?.[0],
    ).values(),
  ]);
  const action = direction === "import" ? /from community (\S+)$/ : /then community add (\S+)$/;
  const accepting = terms.filter((term) => found(term, /then accept$/).length > 0);
  const communities = below(global, "policy-options community");
  const members = accepting
    .flatMap((term) => found(term, action))
    .map(({ text }) => targetsOf(below(communities, `${text} members`)));
  const isUnderstood =
    accepting.length > 0 &&
    accepting.every((term) => found(term, action).length > 0) &&
    members.every(({ length }) => length === 1) &&
    terms.every((term) =>
      term.every(
        ({ text }) =>
          action.test(text) ||
          /^term \S+$|(?:from(?: protocol bgp)?|then(?: accept)?)$/.test(text) ||
          (term === terms.at(-1) && text.endsWith("then reject")),
      ),
    );
  const { line } = policies[0];
  return {
    targets: members.flat(),
    isPolicy: true,
    line,
    doubt: isUnderstood ? undefined : unreadIn("with a policy for EVPN routes", line, "policy-statement"),
  };
}
