import { useCaller, useMay } from "../../session/session.ts";
import { dpm, drs, ha } from "../../cluster/features.ts";
import type { Feature } from "../../cluster/features.ts";
import { LevelButton } from "../../cluster/level.tsx";
import { fieldSpecs } from "../../cluster/setting-fields.ts";
import { SettingForm } from "../../cluster/setting-form.tsx";
import { settingsOf, useSettings } from "../../cluster/use-setting.ts";
import { Facts } from "../../controls/facts.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { Age } from "../../show/age.tsx";
import { moment } from "../../show/time.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { AlarmMail } from "./alarm-mail.tsx";
import { AlarmWebhook } from "./alarm-webhook.tsx";
import { SetupSteps } from "../../setup/setup-steps.tsx";
import { Configuration } from "./configuration.tsx";
import { OwnPassword } from "./own-password.tsx";
import { Tokens } from "./tokens.tsx";
import { Users } from "./users.tsx";
import "./settings.css";

export function Page() {
  const caller = useCaller();
  const isAdmin = useMay("admin");
  const about = useAnswer("service.about", {}, { everyMs: limits.slowRefreshMs });
  return (
    <>
      <ScreenHead title="Settings" />
      <Panels>
        <Panel title="Your account">
          <Facts
            rows={[
              ["Name", caller.actor],
              ["Role", caller.role],
              [
                "Session expires",
                caller.expiresAt === null ? "When you log out" : moment(Date.parse(caller.expiresAt)),
              ],
            ]}
          />
          {caller.hasPassword === true && <OwnPassword />}
        </Panel>
        <Panel title="Server">
          <AnswerView answer={about} name="server information">
            {({ version, isSimulated }) => (
              <Facts
                rows={[
                  ["Version", version],
                  ["Cluster", isSimulated ? "Simulated" : "Real"],
                  ["Updated", <Age key="updated" at={new Date(about.dataUpdatedAt).toISOString()} />],
                ]}
              />
            )}
          </AnswerView>
        </Panel>
        <SetupSteps />
        {isAdmin ? (
          <>
            <Users />
            <Tokens />
            <AlarmMail />
            <AlarmWebhook />
          </>
        ) : (
          <StateView
            kind="forbidden"
            title="Users, tokens and the configuration require the admin role"
            what={`Your role: ${caller.role}`}
          />
        )}
        {[drs, ha, dpm].map((feature) => (
          <FeatureSettings key={feature.path} feature={feature} />
        ))}
        <GroupSettings title="Migrations" group="migration" />
        <GroupSettings title="Storage pools (Storage DRS)" group="storage" />
        <GroupSettings title="Alarm thresholds" group="alarms" />
        <GroupSettings title="Update window" group="updates" />
        {isAdmin && <Configuration />}
      </Panels>
    </>
  );
}

function FeatureSettings({ feature }: { readonly feature: Feature }) {
  const settings = useSettings();
  return (
    <Panel title={`${feature.title} (${feature.name})`} isWide>
      <AnswerView answer={settings} name="settings">
        {({ items }) => (
          <div className="tl-fields">
            <LevelButton feature={feature} />
            <SettingForm settings={settingsOf(items, feature)} />
          </div>
        )}
      </AnswerView>
    </Panel>
  );
}

function GroupSettings({ title, group }: { readonly title: string; readonly group: string }) {
  const settings = useSettings();
  return (
    <Panel title={title} isWide>
      <AnswerView answer={settings} name="settings">
        {({ items }) => (
          <SettingForm settings={items.filter(({ path }) => path.startsWith(`${group}.`) && path in fieldSpecs)} />
        )}
      </AnswerView>
    </Panel>
  );
}
