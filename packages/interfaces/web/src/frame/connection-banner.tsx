import { Banner } from "@patternfly/react-core";
import { useLive } from "../live/live-provider.tsx";
import { Age } from "../show/age.tsx";

export function ConnectionBanner() {
  const connection = useLive((state) => state.connection);
  return (
    <div role="status">
      {connection.kind === "lost" && (
        <Banner status="warning" data-state="disconnected">
          Connection lost <Age at={new Date(connection.since).toISOString()} />. Showing last known data. Reconnecting …
        </Banner>
      )}
    </div>
  );
}
