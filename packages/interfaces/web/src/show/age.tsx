import { useNow } from "./now.ts";
import { moment } from "./time.ts";
import { ago, unknown } from "./units.ts";

/** Time since a moment. The tooltip shows the date. @param at ISO 8601. null: never. */
export function Age({ at }: { readonly at: string | null }) {
  const now = useNow();
  if (at === null) return <span title="never">{unknown}</span>;
  return (
    <time dateTime={at} title={moment(Date.parse(at))} className="tl-number">
      {ago(Math.max(0, now - Date.parse(at)))}
    </time>
  );
}

/** The age of the reading that a page shows. */
export const ReadAt = ({ at }: { readonly at: string | undefined }) =>
  at !== undefined && (
    <p className="tl-subtle">
      Last read: <Age at={at} />
    </p>
  );
