import { useNavigate } from "react-router";
import { ActButton } from "../controls/act-button.tsx";
import { limits } from "../limits.ts";
import type { SelectedVms } from "./selection.ts";

export function RuleButton({ vms }: { readonly vms: SelectedVms }) {
  const navigate = useNavigate();
  // The form gets the names from the address, whose length is limited.
  if (vms.size === 0 || vms.size > limits.vmsInAddress) return null;
  const search = new URLSearchParams([["add", "yes"], ...[...vms.values()].map(({ name }) => ["vm", name])]);
  return (
    <ActButton needs="operator" variant="secondary" onAct={() => void navigate(`/rules?${search.toString()}`)}>
      Add rule …
    </ActButton>
  );
}
