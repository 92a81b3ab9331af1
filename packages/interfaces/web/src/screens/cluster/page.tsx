import { Button } from "@patternfly/react-core";
import { useNavigate } from "react-router";
import type { ReactNode } from "react";
import { failoverVerdicts } from "@trunkline/model";
import { dpm, drs, ha } from "../../cluster/features.ts";
import type { Feature } from "../../cluster/features.ts";
import { useLevel } from "../../cluster/level.tsx";
import { useOnlyManaged } from "../../cluster/use-only-managed.ts";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { VerdictList } from "../../controls/verdict.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { RuleTable } from "../rules/rule-table.tsx";
import { Pools } from "./pools.tsx";
import "./cluster-page.css";

export function Page() {
  const navigate = useNavigate();
  const isManaged = useOnlyManaged();
  return (
    <>
      <ScreenHead title="Automation" beside="balancing, failover, standby, rules and resource pools">
        <ScreenLink to="/settings?show=advanced">All settings</ScreenLink>
      </ScreenHead>
      <Stack>
        <div className="tl-features">
          <FeaturePanel feature={drs} link={<ScreenLink to="/recommendations">Recommendations</ScreenLink>}>
            <BalanceFacts />
          </FeaturePanel>
          {!isManaged && (
            <>
              <FeaturePanel feature={ha} link={<ScreenLink to="/high-availability">Restart plans</ScreenLink>}>
                <FailoverFacts />
              </FeaturePanel>
              <FeaturePanel feature={dpm} link={<ScreenLink to="/power">Power of hosts</ScreenLink>}>
                <PowerFacts />
              </FeaturePanel>
            </>
          )}
        </div>
        <Panel
          title="Placement rules"
          beside={
            <ActButton needs="operator" variant="link" onAct={() => void navigate("/rules?add=yes")}>
              Add rule
            </ActButton>
          }
        >
          <RuleTable />
        </Panel>
        <Pools />
      </Stack>
    </>
  );
}

interface FeaturePanelProps {
  readonly feature: Feature;
  readonly link: ReactNode;
  readonly children: ReactNode;
}

function FeaturePanel({ feature, link, children }: FeaturePanelProps) {
  const { level, why, choose, dialog } = useLevel(feature);
  const isPaused = useAnswer("automation.show", {}, { everyMs: limits.slowRefreshMs }).data?.paused === true;
  const values = feature.levels.map(({ value }) => value);
  const acts = level !== undefined && values.indexOf(level.value) > values.indexOf(feature.offLevel);
  const change =
    why === undefined ? (
      <Button
        variant="secondary"
        size="sm"
        aria-label={`Change mode of ${feature.title.toLowerCase()}`}
        onClick={choose}
      >
        Change mode
      </Button>
    ) : (
      why
    );
  return (
    <Panel title={feature.title} beside={level !== undefined && change}>
      {level !== undefined && (
        <p className="tl-features__level">
          <strong>{level.label}.</strong> {level.effect}
          {isPaused && acts && <strong> Not while automation is paused.</strong>}
        </p>
      )}
      {children}
      <p className="tl-features__end">{link}</p>
      {dialog}
    </Panel>
  );
}

function BalanceFacts() {
  const plan = useAnswer(
    "balance.show",
    { query: { maxMoves: limits.overviewMigrations } },
    { everyMs: limits.slowRefreshMs },
  );
  return (
    <AnswerView answer={plan} name="recommendations">
      {({ moves, isIncomplete }) => (
        <Facts
          rows={[
            [
              "Recommendations",
              isIncomplete === true ? "Being checked" : moves.length === 0 ? "None" : plural(moves.length, "migration"),
            ],
          ]}
        />
      )}
    </AnswerView>
  );
}

function FailoverFacts() {
  const status = useAnswer("failover.status", {});
  return (
    <AnswerView answer={status} name="failover status">
      {(now) => (
        <>
          {now.hosts.length > 0 && <Facts rows={[["Failed hosts", now.hosts.map(({ host }) => host).join(", ")]]} />}
          <VerdictList verdicts={failoverVerdicts(now)} />
        </>
      )}
    </AnswerView>
  );
}

function PowerFacts() {
  const power = useAnswer("power.plan", {}, { everyMs: limits.slowRefreshMs });
  return (
    <AnswerView answer={power} name="power plan">
      {({ plan: { before, actions }, hosts }) => (
        <Facts
          rows={[
            ["Hosts", `${before.awakeHosts} on, ${hosts.filter(({ phase }) => phase === "asleep").length} in standby`],
            ["Recommendations", actions.length === 0 ? "None" : plural(actions.length, "host")],
          ]}
        />
      )}
    </AnswerView>
  );
}
