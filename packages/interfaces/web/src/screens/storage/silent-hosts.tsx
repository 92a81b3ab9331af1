import { Alert } from "@patternfly/react-core";
import type { SilentHost } from "@trunkline/model";

export const SilentHosts = ({ silent }: { readonly silent: readonly SilentHost[] }) =>
  silent.map(({ host, why, isInStandby }) =>
    isInStandby === true ? (
      <Alert
        key={host}
        variant="info"
        isInline
        isPlain
        component="p"
        title={`${host} is in standby, so its storage is not listed`}
      />
    ) : (
      <Alert
        key={host}
        component="p"
        isInline
        isPlain
        variant="warning"
        title={`The storage of ${host} is missing, because the host does not answer: ${why}`}
      />
    ),
  );
