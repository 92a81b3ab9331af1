import type { LoggedEvent } from "@trunkline/model";
import { Age } from "../show/age.tsx";
import { eventText } from "../show/event-text.ts";
import { ScreenLink } from "./screen-link.tsx";
import "./event-list.css";

export function EventList({ events }: { readonly events: readonly LoggedEvent[] }) {
  return (
    <ol className="tl-events">
      {events.map(({ sequence, at, event }) => {
        const { text, tone, page } = eventText(event);
        const words = (
          <>
            {tone === "bad" && <span className="tl-spoken">Problem: </span>}
            {text}
          </>
        );
        return (
          <li key={sequence} data-tone={tone}>
            <Age at={at} />
            <span>{page === undefined ? words : <ScreenLink to={page}>{words}</ScreenLink>}</span>
          </li>
        );
      })}
    </ol>
  );
}
