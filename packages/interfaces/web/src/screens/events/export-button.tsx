/** Exports a complete log as a file with one JSON document per line, newest first. */
import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import type { TrunklineError } from "@trunkline/model";
import { useService } from "../../data/service.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { offerFile } from "../../show/offer-file.ts";

interface LogPage {
  readonly items: readonly unknown[];
  readonly nextCursor: string | null;
}

export function ExportButton({ log }: { readonly log: "events" | "audit" }) {
  const { call } = useService();
  const notify = useNotices();
  const pageAfter = async (cursor: string | undefined): Promise<LogPage> => {
    const input = { query: { limit: limits.exportPageSize, cursor } };
    return log === "events" ? await call("events.list", input) : await call("audit.list", input);
  };
  const save = useMutation<void, TrunklineError>({
    mutationFn: async () => offerFile(`trunkline-${log}.ndjson`, "application/x-ndjson", await linesOf(pageAfter)),
    onError: (error) => notify(refusalNotice("Could not export the log", error)),
  });
  return (
    <Button size="sm" variant="secondary" isLoading={save.isPending} onClick={() => save.mutate()}>
      Export JSON
    </Button>
  );
}

async function linesOf(pageAfter: (cursor: string | undefined) => Promise<LogPage>): Promise<readonly string[]> {
  const lines: string[] = [];
  for (let cursor: string | null | undefined; cursor !== null;) {
    const { items, nextCursor }: LogPage = await pageAfter(cursor);
    for (const item of items) lines.push(`${JSON.stringify(item)}\n`);
    cursor = nextCursor;
  }
  return lines;
}
