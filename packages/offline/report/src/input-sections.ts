/** The sections about the limits of the report: open questions, and the files that were read. */
import type { OpenQuestion } from "./data/open-questions.ts";
import type { FabricReport } from "./data/report.ts";
import type { InputFile } from "./data/sources.ts";
import type { UnreadCommand } from "./data/unread-lines.ts";
import { markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import { capitalised, counted, empty, nameList, omitted, placeList, section, shown, table } from "./parts.ts";

const neverChecked = [
  "The running state: faulty cables, ports that a switch has closed, and changes since the files were saved.",
  "Firewall rules, access lists of routed interfaces, and storm control.",
  "Routes that routers learn, multicast, and IPv6 gateways in configurations.",
  "Below VXLAN: the routing protocols, BGP next hops, passwords and route reflection, and the BGP sessions of Cumulus. Routing between VNIs.",
  "NSX, ACI, Network I/O Control, and the order of the uplinks of a standard switch.",
  "Whether CPUs, datastores and licences allow a migration.",
];

export function uncheckedSection({ unchecked, unreadCommands }: FabricReport): Markup {
  const [open, accepted] = [false, true].map((wanted) =>
    unreadCommands.filter(({ isAccepted }) => isAccepted === wanted),
  );
  return section(
    "unchecked",
    "What could not be checked",
    "Problems may hide in these places. Add the named file to the input, and create the report again.",
    [
      unchecked.length === 0
        ? empty("The input leaves no question open.")
        : unchecked.map((one) => question(one, one.kind === "lines" ? commandTable(open ?? []) : undefined)),
      accepted !== undefined &&
        accepted.length > 0 &&
        markup`<h3>Accepted lines</h3><p class="quiet">Trunkline does not understand these lines. They were declared harmless with <code>--accept</code>.</p>${commandTable(accepted)}`,
      markup`<h3>Never checked</h3><ul>${neverChecked.map((text) => markup`<li>${text}</li>`)}</ul>`,
    ],
  );
}

/** Places of one command. The first ones show the setting, and the others repeat it. */
const placesOfCommand = 3;

function commandTable(commands: readonly UnreadCommand[]): Content {
  const rows = commands
    .slice(0, shown.rows)
    .map(({ command, devices, places }) => [
      markup`<code>${command}</code>`,
      places.length,
      nameList(devices, placesOfCommand),
      placeList(places.slice(0, placesOfCommand)),
    ]);
  return [
    table(["Command", "#Lines", "Switches", "First places"], rows),
    omitted(commands.length - shown.rows, "more command"),
  ];
}

/** @param list replaces the list of the items. */
function question({ what, settledBy, items, template }: OpenQuestion, list: Content): Markup {
  const lines = template?.trimEnd().split(/\r?\n/) ?? [];
  const details = items.some(({ why }) => why !== undefined)
    ? [
        items
          .slice(0, shown.names)
          .map(({ name, why, place }) => markup`<div><b>${name}:</b> ${why} ${place && placeList([place])}</div>`),
        omitted(items.length - shown.names, "more entry", "more entries"),
      ]
    : nameList(items.map(({ name }) => name));
  return markup`<article class="problem unknown"><h3>${what}</h3><dl>${[
    items.length > 0 && markup`<dt>Which</dt><dd>${list ?? details}</dd>`,
    markup`<dt>Add</dt><dd>${capitalised(settledBy)}.</dd>`,
    lines.length > 1 &&
      markup`<dt class="screen">CSV</dt><dd class="screen"><pre>${lines.slice(0, shown.names).join("\n")}</pre>${lines.length > shown.names && markup`<details><summary>and ${counted(lines.length - shown.names, "more line")}</summary><pre>${lines.slice(shown.names).join("\n")}</pre></details>`}</dd>`,
  ]}</dl></article>\n`;
}

const kindNames: Readonly<Record<Exclude<InputFile["kind"], "unused">, string>> = {
  configuration: "Switch configurations",
  neighbours: "Neighbour tables",
  "mac-table": "MAC address tables",
  "vlan-table": "VLAN tables",
  cables: "Cable lists",
  sites: "Site lists",
  rvtools: "RVTools",
  manager: "Recordings of managers",
  fabric: "Fabric documents",
};

export function filesSection({ files, notes }: FabricReport): Markup {
  const namesOf = (list: readonly InputFile[]): Content => nameList(list.map(({ name }) => name));
  const used = Object.entries(kindNames).flatMap(([kind, title]) => {
    const own = files.filter((file) => file.kind === kind);
    return own.length === 0 ? [] : [[title, own.length, namesOf(own)]];
  });
  const unused = Map.groupBy(
    files.filter(({ kind }) => kind === "unused"),
    ({ why }) => why,
  );
  const versions = files.flatMap(({ name, version }) => (version === undefined ? [] : [[name, version]]));
  const remarks = [...Map.groupBy(notes, ({ message }) => message)];
  return section(
    "files",
    "Files",
    "The report contains names, addresses, line numbers and the first keywords of unread lines, but no passwords, keys or other text of a configuration.",
    [
      table(["Used as", "#Files", "Names"], used),
      versions.length > 0 &&
        markup`<h3>Versions that were judged</h3>${table(["File", "Version"], versions.slice(0, shown.rows))}${omitted(versions.length - shown.rows, "more file")}`,
      unused.size > 0 &&
        markup`<h3>Not used</h3>${table(
          ["Files", "Reason"],
          [...unused].map(([why, own]) => [namesOf(own), why]),
        )}`,
      remarks.length > 0 &&
        markup`<h3>Notes from reading</h3><ul>${remarks.slice(0, shown.rows).map(([message, own]) => {
          const paths = own.map(({ path }) => path).filter((path) => path !== "");
          return markup`<li>${paths.length > 0 && markup`<b>${nameList(paths, 3)}</b>: `}${message}</li>`;
        })}</ul>`,
      omitted(remarks.length - shown.rows, "more note"),
    ],
  );
}
