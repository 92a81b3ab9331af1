import { rangeText } from "@trunkline/fabric";
import type { FabricReport } from "./data/report.ts";
import type { Trombone } from "./data/trombones.ts";
import { markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import { counted, empty, nameList, omitted, placeList, section, shortened, shortName, speedText } from "./parts.ts";

const trombonesShown = 8;

export function tromboneSection({ trombones, counts }: FabricReport): Markup {
  const none =
    counts.sites < 2
      ? `${counts.hosts === 0 ? "Not checked: no host is known" : "No known path of a VM passes a standby router"}, and the input names fewer than two sites.`
      : "No known gateway is in another site than the devices that use it.";
  return section(
    "trombones",
    "Trombones",
    "A VM keeps its gateway when it migrates. If the active router is in another site, routed traffic crosses the interconnect, and crosses it again to reach a neighbour in the VM's own site. Within a site, the same happens on the link between the standby and the active router.",
    trombones.length === 0
      ? empty(none)
      : [
          trombones.slice(0, trombonesShown).map((trombone) => card(trombone, counts.hosts > 0)),
          omitted(trombones.length - trombonesShown, "more trombone"),
        ],
  );
}

function card(trombone: Trombone, hasHosts: boolean): Markup {
  const { site, routerSite, vlans, doubt, vmsNow, vmsAfterMove, places, isWithinSite, crossing, routers } = trombone;
  const [start, end] = isWithinSite
    ? [`behind ${crossing?.from}`, `on ${routers.join(", ")}`]
    : [`in ${site}`, `in ${routerSite}`];
  const entry = (term: string, content: Content): Markup => markup`<dt>${term}</dt><dd>${content}</dd>`;
  const vms = (names: readonly string[]): Content => markup`<b>${counted(names.length, "VM")}:</b> ${nameList(names)}`;
  return markup`<article class="problem ${doubt === undefined ? "warn" : "unknown"}">
<h3>${vlans.length === 1 ? "VLAN" : "VLANs"} ${shortened(rangeText(vlans).replaceAll(",", ", "), 60)} ${start} ${vlans.length === 1 ? "is" : "are"} routed ${end} ${doubt !== undefined && markup`<span class="tag unknown">Uncertain</span>`}</h3>
${picture(isWithinSite ? { ...trombone, site: "Standby router", routerSite: "Active router" } : trombone, hasHosts)}
<dl>${[
    vmsNow.length > 0 && entry("Now", vms(vmsNow)),
    vmsAfterMove.length > 0 && entry("If migrated", vms(vmsAfterMove)),
    doubt !== undefined && entry("Doubt", doubt),
    places.length > 0 && entry("Where", placeList(places.slice(0, 4))),
    entry("Fix", adviceOf(trombone)),
  ]}</dl></article>\n`;
}

function adviceOf({ site, routerSite, protocol, hasLocalRouter, isWithinSite }: Trombone): string {
  if (isWithinSite)
    return "Join the two routers with vPC, MLAG or VSS, or use an anycast gateway. Both then route, and the detour is gone.";
  const keep = `Or keep these VMs in ${routerSite} with a VM-host affinity rule.`;
  if (!hasLocalRouter) return `Add a router for these VLANs in ${site}. ${keep}`;
  if (protocol !== "hsrp" && protocol !== "vrrp")
    return `Check why the routers in ${site} do not answer for the gateway. ${keep}`;
  return `Use an anycast gateway, so that each site routes its own traffic. ${keep} As a last resort, filter the hellos and the virtual MAC address of ${protocol.toUpperCase()} between the sites: an incomplete filter cuts VMs off, and a stateful firewall may see only one direction.`;
}

function picture(
  { site, routerSite, routers, protocol, from, crossing, isWithinSite }: Trombone,
  hasHosts: boolean,
): Markup {
  const box = (kind: string, x: number, y: number, name: string, detail: string, height = 50): Markup =>
    markup`<rect class="${kind}" x="${x}" y="${y}" width="170" height="${height}" rx="7"/><text class="name" x="${x + 85}" y="${y + height / 2 - 3}">${shortened(name, 21)}</text><text class="detail" x="${x + 85}" y="${y + height / 2 + 13}">${shortened(detail, 28)}</text>`;
  const link = [
    crossing?.capacityBps !== undefined && speedText(crossing.capacityBps),
    crossing?.latencyUs !== undefined && `${Number((crossing.latencyUs / 1000).toPrecision(2))} ms each way`,
  ].filter(Boolean);
  const isElected = protocol === "hsrp" || protocol === "vrrp";
  const role = isElected ? `${protocol.toUpperCase()} gateway` : "gateway";
  const router = `${shortName(routers[0] ?? "")}${routers.length > 1 ? ` +${routers.length - 1}` : ""}`;
  return markup`<svg viewBox="0 0 900 178" width="900" role="img" aria-label="Traffic from ${site} crosses to ${routerSite} and back">
<rect class="site" x="1" y="1" width="420" height="176" rx="10"/><text class="site-name" x="15" y="22">${shortened(site, 40)}</text>
<rect class="site" x="620" y="1" width="279" height="176" rx="10"/><text class="site-name" x="634" y="22">${shortened(routerSite, 30)}</text>
<rect class="pipe" x="421" y="46" width="199" height="104"/>
<text class="name" x="520" y="${link.length > 0 ? 95 : 102}">${isWithinSite ? "link" : "interconnect"}</text><text class="detail" x="520" y="111">${link.join(" · ")}</text>
${box("hosts", 16, 36, hasHosts ? "VM" : "Server", `${hasHosts ? "on" : "behind"} ${shortName(from)}`)}${box("hosts", 16, 110, "Its neighbour", "in another VLAN")}
${crossing !== undefined && box("switch", 236, 46, shortName(crossing.from), "only bridges", 104)}
${box("switch", 712, 46, router, role, 104)}
<path class="detour" d="M186 61H686a37 37 0 0 1 0 74H198"/><path class="arrow" d="M186 135l14-7v14zM530 61l-14-7v14zM510 135l14-7v14z"/>
</svg>`;
}
