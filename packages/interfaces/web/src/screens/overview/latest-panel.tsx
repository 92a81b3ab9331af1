import type { LoggedEvent } from "@trunkline/model";
import { EventList } from "../../controls/event-list.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { groupEvents } from "../../show/event-groups.ts";
import { AnswerView } from "../../states/answer-view.tsx";

const shownEvents = 10;
/** Number of events that the panel reads. One migration has up to two dozen events, which are shown as one line. */
const readEvents = 100;

export function LatestPanel() {
  const events = useAnswer("events.list", { query: { limit: readEvents } });
  return (
    <Panel title="Recent events" beside={<ScreenLink to="/events">All events</ScreenLink>}>
      <AnswerView answer={events} name="events">
        {({ items }) => (items.length === 0 ? <p>No events</p> : <EventList events={latestOf(items)} />)}
      </AnswerView>
    </Panel>
  );
}

const latestOf = (events: readonly LoggedEvent[]): readonly LoggedEvent[] =>
  groupEvents(events)
    .slice(0, shownEvents)
    .map(({ last }) => last);
