/** The sections about link load during evacuations, and about VLAN sprawl. */
import type { Evacuation, EvacuationLink } from "./data/evacuations.ts";
import type { FabricReport } from "./data/report.ts";
import { markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import {
  counted,
  durationText,
  empty,
  nameList,
  numberText,
  omitted,
  placeList,
  section,
  shortened,
  shortName,
  shown,
  speedText,
  table,
} from "./parts.ts";

const evacuationsShown = 6;
const linksShown = 8;
const sprawlRowsShown = 12;

export function evacuationSection({
  evacuations: { simulated, concurrentMoves, hostsLeftOut, extenders },
}: FabricReport): Markup {
  const known = simulated
    .filter(({ durationMs }) => durationMs !== null)
    .sort((a, b) => (b.durationMs ?? 0) - (a.durationMs ?? 0));
  const unknown = simulated.filter(({ durationMs }) => durationMs === null);
  const others = known.slice(evacuationsShown);
  return section(
    "evacuations",
    "Link load while a host is evacuated",
    `The VMs of the host go to the other hosts of its cluster, ${concurrentMoves} at a time. Each sends its memory once, as fast as the links allow. VMs that write to their memory take longer. In a port-channel, the hash may pick another member.`,
    [
      simulated.length === 0 && empty("Not checked: no cluster with VMs and two hosts is known."),
      known.slice(0, evacuationsShown).map(evacuationPart),
      others.length > 0 &&
        markup`<h3>Shorter evacuations</h3>${table(
          ["Host", "#Hosts alike", "#Memory", "#Duration", "Busiest link"],
          others.map(({ host, alike, moved, durationMs, links: [link] }) => [
            shortName(host),
            alike.length,
            memoryText(moved.memoryMiB),
            durationText(durationMs ?? 0),
            link && linkText(link),
          ]),
        )}`,
      unknown.length > 0 &&
        markup`<h3>Could not be simulated</h3>${table(
          ["Hosts", "Reason"],
          unknown
            .slice(0, shown.rows)
            .map(({ host, alike, leftOut }) => [nameList([host, ...alike].map(shortName), 6), leftOut[0]?.why]),
        )}`,
      omitted(unknown.length - shown.rows, "more group of hosts", "more groups of hosts"),
      extenders.length > 0 &&
        markup`<h3>Fabric extenders and chassis</h3>${table(
          ["Extender", "Uplinks", "#Their speed", "Hosts that share them", "#Their ports"],
          extenders
            .slice(0, shown.rows)
            .map(({ device, number, uplinks, capacityBps, hosts, hostCapacityBps }) => [
              `${number} at ${device}`,
              `${uplinks.length}: ${uplinks.join(", ")}`,
              capacityBps === null ? "unknown" : speedText(capacityBps),
              nameList(hosts.map(shortName), 4),
              hostCapacityBps === 0 ? "unknown" : speedText(hostCapacityBps),
            ]),
        )}`,
      omitted(extenders.length - shown.rows, "more extender"),
      hostsLeftOut > 0 &&
        markup`<p class="omitted">Not simulated: ${counted(hostsLeftOut, "host")} whose VMs have less memory.</p>`,
    ],
  );
}

const memoryText = (mib: number): string => `${numberText(Math.round(mib / 1024))} GiB`;

const endText = (end: string): string => end.replace(/^[^/]+/, shortName);

const linkText = ({ from, to, isBetweenSites }: EvacuationLink): Content => [
  `${endText(from)} → ${endText(to)}`,
  isBetweenSites && markup` <span class="tag between">between sites</span>`,
];

function evacuationPart({ host, alike, vms, moved, durationMs, links, leftOut }: Evacuation): Markup {
  const rows = links.slice(0, linksShown).map((link): readonly Content[] => {
    const { capacityBps, peakBps, peakUtilisation, busyMs } = link;
    const percent = Math.round((peakUtilisation ?? 0) * 100);
    return [
      linkText(link),
      capacityBps === null ? "unknown" : speedText(capacityBps),
      peakUtilisation === null
        ? speedText(peakBps)
        : markup`<span class="load"><span class="bar"><i class="${percent > 80 ? "full" : ""}" style="width:${Math.min(100, percent)}%"></i></span>${percent} %</span>`,
      busyMs === null || busyMs === 0 ? "–" : durationText(busyMs),
    ];
  });
  return markup`<div class="together"><h3>${shortName(host)}: about ${durationText(durationMs ?? 0)} <span class="quiet">${moved.vms < vms && `${moved.vms} of `}${counted(vms, "VM")}, ${memoryText(moved.memoryMiB)}</span></h3>${[
    alike.length > 0 &&
      markup`<div class="names">Same switches and at most as much memory: ${nameList(alike.map(shortName))}</div>`,
    leftOut
      .slice(0, 3)
      .map(({ why, vms: names }) => markup`<div class="names now">Not simulated: ${nameList(names, 6)} (${why})</div>`),
    table(["Link", "#Speed", "Peak load", "#Above 80 %"], rows),
    omitted(links.length - rows.length, "link with less load", "links with less load"),
    [
      ...Map.groupBy(
        links.filter(({ qos, advisedLimitBps }) => qos.policy !== undefined || advisedLimitBps !== undefined),
        qosText,
      ),
    ]
      .slice(0, linksShown)
      .map(
        ([text, own]) =>
          markup`<div class="names"><b>QoS at ${nameList(
            own.map(({ from }) => endText(from)),
            2,
          )}:</b> ${text}</div>`,
      ),
  ]}</div>`;
}

function qosText({ qos: { state, policy, limitBps = 0 }, advisedLimitBps, capacityBps }: EvacuationLink): string {
  const fact = {
    limited: `${policy} limits migrations to ${speedText(limitBps)}.`,
    queues: `${policy} shares the link among classes. It protects other traffic only if migrations have a class of their own.`,
    dedicated: "the link carries only migrations.",
    none: "no policy protects other traffic.",
    unknown:
      policy === undefined
        ? "the input does not show whether other traffic is protected."
        : `it is unknown whether ${policy} limits migrations.`,
  }[state];
  if (advisedLimitBps === undefined || capacityBps === null) return fact;
  if (advisedLimitBps === 0) return `${fact} The other traffic fills the link already.`;
  return `${fact} A limit of ${speedText(advisedLimitBps)} for migrations, or a share of ${Math.round((100 * advisedLimitBps) / capacityBps)} %, would leave ${speedText(capacityBps - advisedLimitBps)} for the rest.`;
}

export function sprawlSection({ sprawl, unchecked }: FabricReport): Markup {
  const alike = [...Map.groupBy(sprawl, ({ unusedVlans, unused }) => unusedVlans ?? unused).values()];
  const rows = alike.slice(0, sprawlRowsShown).map((trunks): readonly Content[] => [
    trunks[0]?.unused,
    shortened(trunks[0]?.unusedVlans?.replaceAll(",", ", ") ?? "the trunk allows all", 60),
    nameList(
      trunks.map(({ device, port }) => `${device}/${port}`),
      6,
    ),
    placeList(trunks[0]?.place === undefined ? [] : [trunks[0].place]),
  ]);
  const caution = unchecked.some(({ kind }) => kind === "vms" || kind === "vm-networks")
    ? "The networks of VMs are missing in the input, so many of these VLANs may be in use."
    : "Servers that are not in the input may need them, so check before you remove a VLAN.";
  return section(
    "sprawl",
    "VLAN sprawl",
    `These trunks carry VLANs that no known VM, host, port group, switch or access port uses. Each of them spreads broadcasts and loops. ${caution}`,
    rows.length === 0
      ? empty("No trunk with a known cable carries an unused VLAN.")
      : [
          table(["#Unused", "VLANs", "Trunks", "First of them"], rows),
          omitted(alike.slice(sprawlRowsShown).flat().length, "more trunk"),
        ],
  );
}
