import { Alert } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { sentence } from "../show/error-text.ts";
import { plural } from "../show/units.ts";

/** Result of the test of a switch. */
export function SwitchResult({ test }: { readonly test: AnswerOf<"switches.test"> }) {
  const { name, ports, vlans, neighbours, hidden } = test;
  const found = [
    plural(ports, "port"),
    vlans === null ? "VLANs unknown" : plural(vlans, "VLAN"),
    plural(neighbours, "neighbour"),
  ];
  return (
    <Alert
      component="p"
      isInline
      variant={hidden.length === 0 ? "success" : "warning"}
      title={`${name} answers${hidden.length === 0 ? "" : ", but hides some data"}: ${found.join(", ")}`}
    >
      {hidden.length === 0
        ? undefined
        : hidden.map(({ message, fix }) => (
            <p key={message}>
              {sentence(message)}. To fix this: {fix}
            </p>
          ))}
    </Alert>
  );
}
