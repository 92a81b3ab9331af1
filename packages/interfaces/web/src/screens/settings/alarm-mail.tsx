/** Mail server and recipients of alarms, and a test of all notification channels. */
import { FormGroup, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import type { AnswerOf } from "@trunkline/api";
import { commandLine } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Facts } from "../../controls/facts.tsx";
import { NamePicker } from "../../controls/name-picker.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useNotices } from "../../notices/notices.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { mailAddressOf, mailServerOf, noServer } from "./mail-server.ts";
import { ActForm } from "../../controls/act-form.tsx";

type Mail = AnswerOf<"alarms.mail">["mail"];

export function AlarmMail() {
  const answer = useAnswer("alarms.mail", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Alarm notifications" beside="by mail" isWide>
      <AnswerView answer={answer} name="mail settings">
        {({ mail, isChangeable }) =>
          isChangeable ? <MailForm key={JSON.stringify(mail)} mail={mail} /> : <FixedMail mail={mail} />
        }
      </AnswerView>
    </Panel>
  );
}

function FixedMail({ mail }: { readonly mail: Mail }) {
  return (
    <>
      <p className="tl-subtle">Set in the configuration file of the controller</p>
      {mail !== null && (
        <Facts
          rows={[
            ["Mail server", mail.server],
            ["Sender", mail.from],
            ["Recipients", mail.to.join(", ")],
          ]}
        />
      )}
    </>
  );
}

function MailForm({ mail }: { readonly mail: Mail }) {
  const [server, setServer] = useState(mail === null ? noServer : mailServerOf(mail.server));
  const [password, setPassword] = useState("");
  const [from, setFrom] = useState(mail?.from ?? "");
  const [to, setTo] = useState<readonly string[]>(mail?.to ?? []);
  const change = useAct("alarms.change-mail");
  const notify = useNotices();
  const address = mailAddressOf(server);
  const save = (): void =>
    change.mutate(
      { body: { mail: { server: address, from, to: [...to], ...(password === "" ? {} : { password }) } } },
      {
        onSuccess: () => notify({ variant: "success", title: "Mail settings saved. Send a test alarm to check them." }),
      },
    );
  const remove = useAct("alarms.change-mail");
  const options = {
    "--smtp": server.host === "" ? "SERVER" : address,
    "--from": from || "SENDER",
    "--to": to.length === 0 ? "RECIPIENT" : to,
  };
  const command = `${commandLine`trunkline alarm mail ${options}`}${password === "" ? "" : " --password < password-file"}`;
  return (
    <ActForm
      label="Save mail settings"
      needs="admin"
      isPending={change.isPending}
      error={change.error}
      labels={{ server: "Mail server", from: "Sender", to: "Recipients", password: "Mail password" }}
      onAct={save}
      beside={
        mail !== null && (
          <ConfirmButton
            needs="admin"
            label="Turn off"
            question="Turn off notifications by mail?"
            what="Alarms appear on the Overview only. The mail settings are deleted."
            act={async () => await remove.mutateAsync({ body: { mail: null } })}
          />
        )
      }
    >
      <div className="tl-mail">
        <FormGroup label="Mail server" fieldId="mail-host">
          <TextInput
            id="mail-host"
            value={server.host}
            placeholder="mail.example.org"
            onChange={(_, host) => setServer({ ...server, host })}
          />
        </FormGroup>
        <FormGroup label="Encryption" fieldId="mail-scheme">
          <FormSelect
            id="mail-scheme"
            value={server.scheme}
            onChange={(_, scheme) => setServer({ ...server, scheme: scheme === "smtps" ? "smtps" : "smtp" })}
          >
            <FormSelectOption value="smtp" label={server.user === "" ? "STARTTLS if available" : "STARTTLS"} />
            <FormSelectOption value="smtps" label="TLS" />
          </FormSelect>
        </FormGroup>
        <FormGroup label="Port" fieldId="mail-port">
          <TextInput
            id="mail-port"
            value={server.port}
            inputMode="numeric"
            placeholder={server.scheme === "smtps" ? "465" : "25"}
            onChange={(_, port) => setServer({ ...server, port: port.replaceAll(/\D/g, "") })}
          />
        </FormGroup>
        <FormGroup label="Mail user (optional)" fieldId="mail-user">
          <TextInput
            id="mail-user"
            value={server.user}
            autoComplete="off"
            onChange={(_, user) => setServer({ ...server, user })}
          />
        </FormGroup>
        <FormGroup label="Mail password" fieldId="mail-password">
          <TextInput
            id="mail-password"
            type="password"
            value={password}
            autoComplete="new-password"
            placeholder={mail?.hasPassword === true ? "Unchanged" : ""}
            onChange={(_, value) => setPassword(value)}
          />
        </FormGroup>
        <FormGroup label="Sender" fieldId="mail-from">
          <TextInput
            id="mail-from"
            type="email"
            value={from}
            placeholder="trunkline@example.org"
            onChange={(_, value) => setFrom(value)}
          />
        </FormGroup>
        <FormGroup label="Recipients" fieldId="mail-to" className="tl-mail__wide">
          <NamePicker id="mail-to" chosen={to} change={setTo} placeholder="ops@example.org" />
        </FormGroup>
      </div>
      <CodeLine text={command} />
    </ActForm>
  );
}
