import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { CodeLine } from "../../controls/code-line.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { ActForm } from "../../controls/act-form.tsx";

export function AlarmWebhook() {
  const answer = useAnswer("alarms.webhook", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Alarm webhook" isWide>
      <AnswerView answer={answer} name="webhook">
        {({ origin, isChangeable }) =>
          isChangeable ? (
            <WebhookForm {...{ origin }} />
          ) : (
            <p className="tl-subtle">The configuration file sets the webhook.</p>
          )
        }
      </AnswerView>
    </Panel>
  );
}

const empty = { url: "", token: "" };

function WebhookForm({ origin }: { readonly origin: string | null }) {
  const [{ url, token }, setDraft] = useState(empty);
  const change = useAct("alarms.change-webhook");
  const remove = useAct("alarms.change-webhook");
  const save = (): void =>
    change.mutate({ body: { webhook: { url, token: token || undefined } } }, { onSuccess: () => setDraft(empty) });
  return (
    <ActForm
      label="Save webhook"
      needs="admin"
      isPending={change.isPending}
      error={change.error}
      labels={{ url: "Webhook address", token: "Bearer token" }}
      onAct={save}
      beside={
        origin !== null && (
          <ConfirmButton
            needs="admin"
            label="Remove webhook"
            question="Remove the webhook?"
            what="Its address and token are deleted."
            act={async () => await remove.mutateAsync({ body: { webhook: null } })}
          />
        )
      }
    >
      <p aria-live="polite">{origin === null ? "No webhook is set." : `Alarms are sent to ${origin}.`}</p>
      <div className="tl-mail">
        <FormGroup label="Webhook address" fieldId="webhook-url">
          <TextInput
            id="webhook-url"
            type="url"
            value={url}
            autoComplete="off"
            onChange={(_, value) => setDraft({ url: value, token })}
          />
        </FormGroup>
        <FormGroup label="Bearer token (optional)" fieldId="webhook-token">
          <TextInput
            id="webhook-token"
            type="password"
            value={token}
            autoComplete="new-password"
            onChange={(_, value) => setDraft({ url, token: value })}
          />
        </FormGroup>
      </div>
      <CodeLine text="trunkline alarm webhook URL" />
    </ActForm>
  );
}
