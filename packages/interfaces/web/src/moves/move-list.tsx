import type { HostName } from "@trunkline/model";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { Age } from "../show/age.tsx";
import { duration } from "../show/units.ts";
import { AnswerView } from "../states/answer-view.tsx";
import { phaseTexts } from "./outcome-label.tsx";
import "./move-list.css";
import { actorText } from "@trunkline/model";

const shownMoves = 3;

export function MoveList({ of }: { readonly of: { readonly vm: string } | { readonly host: HostName } }) {
  const moves = useAnswer("moves.list", { query: { ...of, limit: shownMoves } });
  return (
    <AnswerView answer={moves} name="migrations">
      {({ items, nextCursor }) =>
        items.length === 0 ? (
          <p className="tl-subtle">None</p>
        ) : (
          <ol className="tl-moves">
            {items.map(({ request, state, report, createdAt }) => (
              <li key={request.id}>
                <ScreenLink to={`/moves/${request.id}`}>
                  {request.vmName}: {request.source} → {request.target}
                </ScreenLink>
                <span>
                  {phaseTexts[state.phase]}
                  {report?.measured?.downtimeMs !== undefined && `, downtime ${duration(report.measured.downtimeMs)}`}
                </span>
                <span className="tl-subtle">
                  <Age at={createdAt} />, {actorText(request.asked.by)}
                </span>
              </li>
            ))}
            {nextCursor !== null && (
              <li>
                <ScreenLink to={`/moves?${new URLSearchParams(of).toString()}`}>All migrations</ScreenLink>
              </li>
            )}
          </ol>
        )
      }
    </AnswerView>
  );
}
