import type { Problem } from "./data/problems.ts";
import type { FabricReport } from "./data/report.ts";
import { markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import { capitalised, empty, omitted, placeList, section, shown, table, toneOf } from "./parts.ts";
import type { Tone } from "./parts.ts";

const titles: Readonly<Partial<Record<Problem["rule"], string>>> = {
  "vlan-path": "A VLAN is interrupted",
  "port-group": "Port groups differ between hosts",
  "trunk-symmetry": "The two ends of a trunk differ",
  "lag-members": "The members of a port-channel differ",
  "peer-link": "The peer link is incomplete",
  "mtu-path": "An MTU is too small",
  duplicate: "An address or VLAN number is used twice",
  addressing: "An address does not fit its subnet",
  "cluster-vlans": "A VLAN of a cluster may be missing",
  "undefined-vlan": "A VLAN is used but not defined",
  "cable-loop": "A cable forms a loop",
  "single-point": "One link has no backup",
  "gateway-at-target": "A gateway is missing",
  "trombone-ingress": "Traffic enters at another site",
  "fhrp-half-filtered": "A gateway is only half isolated",
  "fhrp-election": "The active gateway needs attention",
  "stateful-asymmetry": "A firewall sees only one direction",
  "interconnect-loss": "If the sites lose each other",
  "move-network": "The migration network needs attention",
  vxlan: "A VLAN does not cross VXLAN",
  "pair-settings": "The switches of a pair differ",
  teaming: "Teaming does not fit the switch ports",
  "port-guard": "A guard stops traffic",
  channel: "A port-channel cannot form",
  "port-mode": "The settings of a port do not apply",
  "gateway-settings": "A gateway is set up wrongly",
  "vlan-filter": "A filter drops a whole VLAN",
  announce: "Migrated VMs are not announced",
};

const toneNames: Readonly<Record<Tone, string>> = {
  block: "Critical",
  warn: "Warning",
  info: "Note",
  unknown: "Uncertain",
};

/** With more problems than this, the uncertain ones are rows of a table. */
const cardsWithDoubts = 8;

export function problemsSection({ problems }: FabricReport): Markup {
  const isCrowded = problems.filter(({ severity }) => severity !== "info").length > cardsWithDoubts;
  const isSerious = ({ severity, certainty }: Problem): boolean =>
    severity !== "info" && (certainty === "yes" || !isCrowded);
  const serious = problems.filter(isSerious);
  const cards = firstOfEachRule(serious).slice(0, shown.problems);
  const minor = problems.filter((problem) => !isSerious(problem));
  const rows = firstOfEachRule(minor, 5).slice(0, shown.rows);
  return section(
    "problems",
    "What would break",
    "Critical problems cut traffic now. Warnings cut it after a migration or a failure, or for some connections. Commands appear only if, applied to the input together, they remove their problem and break no known path.",
    [
      cards.length === 0
        ? empty("No critical problem and no warning in the part that could be checked.")
        : cards.map(card),
      omitted(serious.length - cards.length, "more problem"),
      rows.length > 0 &&
        markup`<h3>${isCrowded ? "Doubts and notes" : "Notes"}</h3>${table(["No.", "Kind", "Finding"], rows.map(minorRow))}`,
      omitted(minor.length - rows.length, "more finding"),
    ],
  );
}

/** Keeps many findings of one rule from hiding the other rules. */
function firstOfEachRule(problems: readonly Problem[], count: number = shown.problemsOfRule): readonly Problem[] {
  if (problems.length <= shown.rows) return problems;
  const groups = Map.groupBy(problems, ({ rule, severity, certainty }) => `${rule} ${severity} ${certainty}`);
  return [...groups.values()].flatMap((group) => group.slice(0, count)).sort((a, b) => a.number - b.number);
}

function card(problem: Problem): Markup {
  const { number, rule, message, places, commands, advice, evidence } = problem;
  // Findings of other rules only repeat the cause in other words.
  const related = [
    ...new Set(
      problem.related
        .filter(
          (other) =>
            ["vlan-path", "port-guard"].includes(other.rule) || (other.rule === "fhrp-election" && other.rule !== rule),
        )
        .map((other) => other.message.split("; ").at(-1) ?? ""),
    ),
  ];
  const tone = toneOf(problem);
  const entry = (term: string, content: Content): Markup => markup`<dt>${term}</dt><dd>${content}</dd>`;
  const fix = [
    commands.length > 0 && markup`<pre>${commands.join("\n")}</pre>`,
    advice !== undefined && markup`<div>${sentence(advice, problem)}</div>`,
  ];
  return markup`<article class="problem ${tone}" id="problem-${number}">
<h3><span class="ref ${tone}">${number}</span> ${titles[rule] ?? capitalised(rule.replaceAll("-", " "))} <span class="tag ${tone}">${toneNames[tone]}</span></h3>
<p>${sentence(message, problem)}</p>
<dl>${[
    tone === "unknown" && evidence.length > 0 && entry("Doubt", sentence(evidence.at(-1) ?? "", problem)),
    places.length > 0 && entry("Where", placeList(places)),
    (commands.length > 0 || advice !== undefined) && entry("Fix", fix),
    related.length > 0 &&
      entry(
        "Same cause",
        related.slice(0, 3).map((other) => markup`<div class="quiet">${sentence(other, problem)}</div>`),
      ),
  ]}</dl></article>\n`;
}

/** Names of devices and VMs keep their case. */
function sentence(text: string, { subjects }: Problem): string {
  const [word = ""] = text.split(" ");
  return `${/^[a-z-]+$/.test(word) && !subjects.includes(word) && commonStart.test(text) ? capitalised(text) : text}.`;
}

const commonStart = /^\S+ (?!on |and |is |are |has |does |would )|^it |^there /;

function minorRow(problem: Problem): readonly Content[] {
  const { number, message, advice, places, commands } = problem;
  const tone = toneOf(problem);
  return [
    markup`<span class="ref ${tone}" id="problem-${number}">${number}</span>`,
    markup`<span class="tag ${tone}">${toneNames[tone]}</span>`,
    markup`${sentence(message, problem)} ${advice !== undefined && markup`<span class="quiet">${sentence(advice, problem)}</span>`} ${placeList(places.slice(0, 2))}${commands.length > 0 && markup`<pre>${commands.join("\n")}</pre>`}`,
  ];
}
