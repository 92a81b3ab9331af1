import type { AnswerOf } from "@trunkline/api";
import { hasScreen } from "../../app/screens.ts";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import type { Answer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import "./balance-panel.css";

const points = (value: number): string => value.toFixed(1);
const shownMoves = 3;

export function BalancePanel({ balance }: { readonly balance: Answer<AnswerOf<"balance.show">> }) {
  return (
    <Panel
      title="Balance"
      beside={hasScreen("/recommendations") && <ScreenLink to="/recommendations">Recommendations</ScreenLink>}
    >
      <AnswerView answer={balance} name="balance">
        {({ score, moves, held, hosts, isIncomplete }) =>
          moves.length === 0 ? (
            <p className="tl-score">
              {hosts.length > 0 && `Score ${points(score.before)} of 100. `}
              {isIncomplete === true ? "Migrations are still being checked" : "No migration is recommended"}
              {held[0] === undefined ? "." : `: ${held[0].why}.`}
            </p>
          ) : (
            <div className="tl-score">
              <p>
                Score {points(score.before)} of 100.{" "}
                {moves.length < limits.overviewMigrations && isIncomplete !== true ? "" : "The first "}
                {plural(moves.length, "recommended migration")}, after which the score is {points(score.after)}:
              </p>
              <ul>
                {moves.slice(0, shownMoves).map(({ vm, name, source, target, reason }) => (
                  <li key={`${vm} ${target}`}>
                    {name} from {source} to {target}: <span className="tl-subtle">{reason}</span>
                  </li>
                ))}
              </ul>
            </div>
          )
        }
      </AnswerView>
    </Panel>
  );
}
