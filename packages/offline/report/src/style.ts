import { markup } from "./markup.ts";

/** Every colour has a sign or a word beside it, so the page also works in black and white. */
export const style = markup`
:root { --ink: #1b2430; --quiet: #566170; --line: #d9dee5; --paper: #f5f7fa; --accent: #1f5fa8; color-scheme: light; }
.block, .cut, .undefined, .now { --tone: #b3261e; --tint: #fcebe9; }
.warn, .standby { --tone: #9a5700; --tint: #fdf2dc; }
.info { --tone: #1f5fa8; --tint: #e8f0fa; }
.unknown { --tone: #566170; --tint: #eceff3; }
.ok { --tone: #1c6b3c; --tint: #eaf5ee; }
.between { --between: #6a3fb5; }
* { box-sizing: border-box; print-color-adjust: exact; -webkit-print-color-adjust: exact; }
html { font: 15px/1.5 system-ui, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; color: var(--ink); background: #fff; }
body { max-width: 72rem; margin: 0 auto; padding: 2rem; overflow-wrap: break-word; }
a { color: var(--accent); }
code, pre { font: 0.87em/1.45 ui-monospace, Consolas, "Liberation Mono", monospace; }
pre { margin: 0 0 0.3rem; padding: 0.5rem 0.75rem; background: var(--paper); border: 1px solid var(--line); border-radius: 6px; white-space: pre-wrap; }
h1 { margin: 0; font-size: 1.9rem; letter-spacing: -0.02em; }
h2 { margin: 2.6rem 0 0.2rem; padding-bottom: 0.3rem; border-bottom: 2px solid var(--ink); font-size: 1.3rem; }
h3 { margin: 1.4rem 0 0.4rem; font-size: 1.03rem; }
h2, h3, .lead, p.legend { break-after: avoid; }
p { margin: 0.3rem 0; }
.quiet, .lead, .omitted, .legend, .names, footer, .title span { color: var(--quiet); font-weight: 400; }
h3 .quiet { margin-left: 0.4rem; font-size: 0.9rem; }
.lead { margin: 0.4rem 0 0.9rem; }
.omitted, .names, .legend, footer { font-size: 0.88rem; }
.empty { padding: 0.7rem 1rem; background: var(--paper); border-radius: 6px; }
.now { color: var(--tone); }
footer { margin-top: 2.5rem; padding-top: 0.6rem; border-top: 1px solid var(--line); }
.title { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: baseline; }
.verdict { margin: 1rem 0 0.75rem; padding: 0.75rem 1rem; border-radius: 8px; background: var(--tint); color: var(--tone); font-size: 1.15rem; font-weight: 600; }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr)); gap: 0.75rem; }
.tile { padding: 0.55rem 0.9rem; border: 1px solid var(--line); border-radius: 8px; color: var(--quiet); font-size: 0.88rem; line-height: 1.3; text-decoration: none; }
.tile b { display: block; color: var(--tone, var(--quiet)); font-size: 1.8rem; }
nav, .legend { display: flex; flex-wrap: wrap; gap: 0.2rem 1.3rem; }
nav { margin-top: 1rem; font-size: 0.92rem; }
.problem { margin: 0.7rem 0; padding: 0.7rem 1rem; border: 1px solid var(--line); border-left: 4px solid var(--tone); border-radius: 6px; }
.problem, figure, tr, .together, .lead { break-inside: avoid; }
.problem h3 { margin: 0; }
.problem svg { margin: 0.7rem 0; }
dl { display: grid; grid-template-columns: 5.2rem minmax(0, 1fr); gap: 0.3rem 0.5rem; margin: 0.5rem 0 0; }
dt { color: var(--quiet); }
dd { margin: 0; }
td .place { overflow-wrap: normal; }
ul { margin: 0; padding-left: 1.2rem; font-size: 0.92rem; }
.ref { display: inline-block; min-width: 1.45rem; padding: 0 0.3rem; border-radius: 1rem; background: var(--tone); color: #fff; font-size: 0.8rem; font-weight: 700; line-height: 1.45rem; text-align: center; text-decoration: none; white-space: nowrap; }
h3 .ref { margin-right: 0.2rem; vertical-align: 0.08rem; }
.tag { padding: 0.1rem 0.5rem; border-radius: 4px; background: var(--tint); color: var(--tone); font-size: 0.8rem; font-weight: 600; white-space: nowrap; }
.tag.between { background: #f0eafa; color: var(--between); }
h3 .tag { float: right; }
.place { padding: 0.08rem 0.35rem; border-radius: 4px; background: #e8f0fa; color: #17487f; overflow-wrap: anywhere; }
details { display: inline; }
summary { display: inline; color: var(--accent); cursor: pointer; }
details[open] summary { display: none; }
section { overflow-x: auto; }
table { width: 100%; margin: 0.5rem 0; border-collapse: collapse; font-size: 0.92rem; font-variant-numeric: tabular-nums; }
th, td { padding: 0.32rem 0.6rem; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top; }
thead th { color: var(--quiet); font-size: 0.84rem; font-weight: 600; vertical-align: bottom; }
.number { text-align: right; white-space: nowrap; }
.matrix { width: auto; min-width: 50%; margin-bottom: 0.8rem; }
.matrix td, .matrix tbody th { vertical-align: middle; }
.matrix .device { color: var(--ink); text-align: center; white-space: nowrap; }
.turned span { writing-mode: vertical-rl; transform: rotate(180deg); display: inline-block; }
.cell { background: var(--tint, #fff); color: var(--tone, var(--quiet)); font-weight: 700; text-align: center; white-space: nowrap; }
td.cell { min-width: 2.2rem; padding: 0.25rem 0.35rem; border: 2px solid #fff; }
b.cell, b.open { display: inline-block; width: 1.4rem; border-radius: 3px; text-align: center; }
b.open { border: 1px dashed var(--quiet); border-radius: 1rem; line-height: 1.1; }
.load { white-space: nowrap; }
.bar { display: inline-block; width: 9rem; height: 0.65rem; margin-right: 0.5rem; border-radius: 3px; background: #eceff3; overflow: hidden; }
.bar i { display: block; height: 100%; background: #6f9fd8; }
.bar .full { background: #c9730a; }
figure { margin: 0; }
figure svg { margin: 0 auto; }
figure .legend { justify-content: center; margin-top: 0.7rem; break-after: auto; }
.stroke { display: inline-block; width: 1.7rem; margin-right: 0.4rem; border-top: 2px solid var(--tone, var(--between, #8794a5)); vertical-align: middle; }
.stroke.between, .stroke.block { border-top-width: 3px; }
.stroke.assumed { border-top-style: dashed; }
svg { display: block; max-width: 100%; height: auto; }
svg text { fill: var(--ink); font-size: 13px; text-anchor: middle; }
svg .site { fill: var(--paper); stroke: var(--line); }
svg .site-name { fill: var(--quiet); font-weight: 700; text-anchor: start; }
svg .switch { fill: #e3edfa; stroke: #4a7fc0; }
svg .hosts { fill: #fff; stroke: #8794a5; }
svg .name { font-weight: 600; }
svg .detail { fill: var(--quiet); font-size: 11.5px; }
svg .link { fill: none; stroke: var(--tone, var(--between, #8794a5)); stroke-width: 1.5; }
svg .link.between, svg .link.block, svg .link.warn { stroke-width: 3; }
svg .assumed { stroke-dasharray: 6 4; }
svg .cables { fill: var(--quiet); font-size: 11.5px; paint-order: stroke; stroke: #f9fafc; stroke-width: 6; stroke-linejoin: round; }
svg circle.badge { fill: var(--tone); stroke: #fff; stroke-width: 1.5; }
svg text.badge { fill: #fff; font-size: 11.5px; font-weight: 700; }
svg rect.open { fill: #fff; stroke: var(--quiet); stroke-dasharray: 3 2; }
svg text.open { fill: var(--quiet); font-size: 11px; font-weight: 700; text-anchor: start; }
svg .pipe { fill: #f0eafa; }
svg .detour { fill: none; stroke: #c9730a; stroke-width: 3; }
svg .arrow { fill: #c9730a; }
@page { margin: 14mm 13mm 16mm; @bottom-right { content: "Network report, page " counter(page) " of " counter(pages); font: 8pt system-ui, sans-serif; color: #566170; } }
@media print {
  html { font-size: 9pt; }
  body { max-width: none; padding: 0; }
  nav, .screen { display: none; }
  section { overflow: visible; }
  h2 { margin-top: 1.8rem; }
  figure svg { max-height: 210mm; }
}
`;
