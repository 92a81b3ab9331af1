/** Effects of a migration on the network: load of the links during the copy, and changed paths of flows afterwards. */
import "./network-impact.css";
import { busiestLinkText, lastingEffectText, rateText } from "@trunkline/model";
import type { FlowChange, LinkTraffic, NetworkReport, PlannedLink } from "@trunkline/model";
import { percent, plural, dataSize } from "../show/units.ts";
import { deviceName } from "../network/link-names.ts";

export function NetworkImpact({ network }: { readonly network: NetworkReport }) {
  const { links, flows, loads = [] } = network;
  const summary = [
    ["Busiest link", busiestLinkText(loads)],
    ["Lasting effect", lastingEffectText(network)],
  ];
  if (links.length === 0 && loads.length === 0 && flows.length === 0)
    return (
      <p className="tl-subtle">
        The effect on the network is unknown, because no link on the path is known. Add the switches of both hosts.
      </p>
    );
  return (
    <ul className="tl-impact">
      {summary.map(
        ([title, text]) =>
          text !== undefined && (
            <li key={title}>
              <strong>{title}:</strong> {text}
            </li>
          ),
      )}
      {links.map((link) => (
        <li key={`${link.link} ${link.from}`}>
          <strong>
            {deviceName(link.from)} → {deviceName(link.to)}
          </strong>{" "}
          {linkSentence(
            link,
            loads.find((load) => load.link === link.link && load.from === link.from),
          )}
        </li>
      ))}
      {flows.map((flow) => (
        <li key={`${flow.flow} ${flow.before}`}>
          <strong>{flow.flow}:</strong> {flowSentence(flow)}
          <div className="tl-impact__way">Before: {pathText(flow.before)}</div>
          <div className="tl-impact__way">After: {pathText(flow.after)}</div>
        </li>
      ))}
      {flows.length === 0 && <li className="tl-subtle">No known flow changes its path.</li>}
    </ul>
  );
}

/** Names the return path only if it differs. */
function pathText(path: string): string {
  const [out = "", back = ""] = path.split("; back ");
  if (back.split(" > ").toReversed().join(" > ") !== out) return path;
  return out.includes(" ") ? out : `within ${out}`;
}

function linkSentence({ predictedBytes, measuredBytes }: LinkTraffic, load: PlannedLink | undefined): string {
  if (measuredBytes !== null)
    return `carried ${dataSize(measuredBytes)} including other traffic (predicted: ${dataSize(predictedBytes)})`;
  if (predictedBytes === null) return "load unknown";
  const amount = `carries ${dataSize(predictedBytes)}`;
  if (load === undefined) return amount;
  const { beforeBps, peakBps, capacityBps } = load;
  const share = capacityBps === null ? "" : `, ${percent(peakBps / capacityBps)} of its capacity`;
  return `${amount}: ${rateText(peakBps)} ${beforeBps === null ? "without" : "with"} other traffic${share}`;
}

function flowSentence({ roundTripDeltaUs, siteCrossingsBefore, siteCrossingsAfter }: FlowChange): string {
  const delta = roundTripDeltaUs === null ? "different path" : roundTripText(roundTripDeltaUs / 1_000);
  if (siteCrossingsAfter !== siteCrossingsBefore)
    return `${delta}, ${plural(siteCrossingsAfter, "site crossing")} instead of ${siteCrossingsBefore}`;
  return delta;
}

function roundTripText(deltaMs: number): string {
  const ms = Number(Math.abs(deltaMs).toFixed(1));
  if (ms === 0) return "round trip unchanged";
  return `round trip ${ms} ms ${deltaMs < 0 ? "shorter" : "longer"}`;
}
