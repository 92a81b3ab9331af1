import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { Stack } from "../../controls/columns.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useCaller, useMay } from "../../session/session.ts";
import { dpm, drs } from "../../cluster/features.ts";
import type { Feature } from "../../cluster/features.ts";
import { LevelLink } from "../../cluster/level.tsx";
import { fieldSpecs } from "../../cluster/setting-fields.ts";
import type { Setting } from "../../cluster/setting-fields.ts";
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
import { AlarmTest } from "./alarm-test.tsx";

const sections = { general: "General", alarms: "Alarms", users: "Users", advanced: "Advanced" } as const;
/** The Failover page has its own settings. */
const features = [drs, dpm];
/** The settings that most clusters need. */
const mainSetting = /^balance\.threshold$|\.hours$/;

export function Page() {
  const address = useAddress();
  const wanted = address.get("advanced") === undefined ? address.get("show") : "advanced";
  const shown = Object.keys(sections).find((name) => name === wanted) ?? "general";
  const { role } = useCaller();
  const isAdmin = useMay("admin");
  return (
    <>
      <ScreenHead title="Settings">
        <ToggleGroup isCompact aria-label="Section">
          {Object.entries(sections).map(([show, text]) => (
            <ToggleGroupItem
              key={show}
              text={text}
              isSelected={show === shown}
              onChange={() => address.set({ show, advanced: undefined })}
            />
          ))}
        </ToggleGroup>
      </ScreenHead>
      <Stack>
        {shown === "general" && <General />}
        {shown === "alarms" && isAdmin && (
          <>
            <AlarmMail />
            <AlarmWebhook />
            <AlarmTest />
          </>
        )}
        {shown === "alarms" && <GroupSettings title="Alarm thresholds" group="alarms" />}
        {shown === "users" && isAdmin && (
          <>
            <Users />
            <Tokens />
          </>
        )}
        {shown === "advanced" && (
          <>
            <GroupSettings title="Migrations" group="migration" />
            {features.map((feature) => (
              <FeatureSettings key={feature.path} feature={feature} isAdvanced />
            ))}
            <GroupSettings title="Storage pools" group="storage" />
            <GroupSettings title="Update window" group="updates" />
            {isAdmin && <Configuration />}
          </>
        )}
        {!isAdmin && (
          <StateView
            kind="forbidden"
            title="Users, tokens and the configuration require the admin role"
            what={`Your role: ${role}`}
          />
        )}
      </Stack>
    </>
  );
}

function General() {
  const caller = useCaller();
  const about = useAnswer("service.about", {}, { everyMs: limits.slowRefreshMs });
  return (
    <>
      <SetupSteps />
      {features.map((feature) => (
        <FeatureSettings key={feature.path} feature={feature} />
      ))}
      <TimeZone />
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
      </Panels>
    </>
  );
}

const isZone = ({ path }: Setting): boolean => path.endsWith(".timeZone");

/** Equal time zones share one control, and the spare hosts are set on the Failover page. */
function withOwnControl(items: readonly Setting[]): readonly Setting[] {
  const areZonesEqual = new Set(items.filter(isZone).map(({ value }) => value)).size <= 1;
  return items.filter((item) => item.path !== "power.failoverHosts" && !(areZonesEqual && isZone(item)));
}

function TimeZone() {
  const zones = useSettings().data?.items.filter(isZone) ?? [];
  const [first = zones[0], ...linked] = zones.filter(({ isChangeable }) => isChangeable);
  if (first === undefined) return null;
  return (
    <Panel title="Hours of balancing, standby and updates">
      {zones.some(({ value }) => value !== first.value) && <p>Their time zones differ. Advanced shows each zone.</p>}
      <SettingForm settings={[first]} linked={linked} />
    </Panel>
  );
}

function FeatureSettings({
  feature,
  isAdvanced = false,
}: {
  readonly feature: Feature;
  readonly isAdvanced?: boolean;
}) {
  const settings = useSettings();
  return (
    <Panel title={feature.title} beside={<LevelLink feature={feature} />}>
      <AnswerView answer={settings} name="settings">
        {({ items }) => {
          const shown = settingsOf(withOwnControl(items), feature).filter(
            ({ path }) => mainSetting.test(path) !== isAdvanced,
          );
          return shown.length > 0 && <SettingForm settings={shown} />;
        }}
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
          <SettingForm
            settings={withOwnControl(items).filter(({ path }) => path.startsWith(`${group}.`) && path in fieldSpecs)}
          />
        )}
      </AnswerView>
    </Panel>
  );
}
