import { FormSelect, FormSelectOption } from "@patternfly/react-core";
import { memo } from "react";
import type { HostObservation } from "@trunkline/model";
import { useAddress } from "../../data/use-address.ts";

/** Memoized, because React visits each of up to a thousand options whenever it renders the field. */
export const HostFilter = memo(function HostFilter({
  hosts = [],
}: {
  readonly hosts: readonly HostObservation[] | undefined;
}) {
  const address = useAddress();
  return (
    <FormSelect aria-label="Host" value={address.get("host") ?? ""} onChange={(_event, host) => address.set({ host })}>
      <FormSelectOption value="" label="All hosts" />
      {hosts.map(({ name }) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </FormSelect>
  );
});
