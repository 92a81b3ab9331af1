import { placementText } from "@trunkline/model";
import type { VmObservation, VmPlacement } from "@trunkline/model";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { dayAndTime } from "../show/time.ts";
import "./vms.css";

export function PlacementLine({ vm }: { readonly vm: VmObservation }) {
  const answer = useAnswer("vms.placements", { params: { id: vm.id } }, { everyMs: limits.slowRefreshMs });
  const places = answer.data?.places ?? [];
  const [latest, ...earlier] = places;
  const isCurrent = latest?.host === vm.host && vm.power !== "shutoff";
  const history = isCurrent ? earlier : places;
  if (answer.data === undefined || (latest === undefined && vm.power === "shutoff")) return null;
  return (
    <div className="tl-place" aria-label="Placement" role="group">
      {isCurrent ? (
        <Sentence place={latest} />
      ) : (
        <span className="tl-subtle">{vm.power === "shutoff" ? "Not running" : `Running on ${vm.host}`}</span>
      )}
      {history.length > 0 && (
        <details>
          <summary>Earlier hosts</summary>
          <ol className="tl-moves">
            {history.map((place) => (
              <li key={`${place.at} ${place.host}`}>
                <Sentence place={place} />
              </li>
            ))}
          </ol>
        </details>
      )}
    </div>
  );
}

function Sentence({ place }: { readonly place: VmPlacement }) {
  const text = `On ${place.host} since ${dayAndTime(Date.parse(place.at))}, ${placementText(place)}`;
  return place.move === undefined ? (
    <span>{text}</span>
  ) : (
    <span className="tl-among-words">
      <ScreenLink to={`/moves/${place.move}`}>{text}</ScreenLink>
    </span>
  );
}
