import { Dropdown, DropdownItem, DropdownList, MenuToggle } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { useCommand } from "../commands/commands.tsx";
import { useAct } from "../data/use-act.ts";
import { useCaller } from "../session/session.ts";

export function UserMenu() {
  const { actor, role } = useCaller();
  const [isOpen, setOpen] = useState(false);
  const navigate = useNavigate();
  const logout = useAct("accounts.logout");
  // A reload forgets everything of this user, such as the selected VMs.
  const leave = (): void => logout.mutate({}, { onSuccess: () => location.reload() });
  useCommand({ label: "Log out", isMinor: true, run: leave });
  return (
    <Dropdown
      isOpen={isOpen}
      onOpenChange={setOpen}
      onSelect={() => setOpen(false)}
      popperProps={{ position: "right" }}
      toggle={(ref) => (
        <MenuToggle ref={ref} variant="plainText" isExpanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {actor}
        </MenuToggle>
      )}
    >
      <DropdownList>
        <DropdownItem isDisabled>Role: {role}</DropdownItem>
        <DropdownItem onClick={() => void navigate("/settings")}>Settings</DropdownItem>
        <DropdownItem onClick={leave}>Log out</DropdownItem>
      </DropdownList>
    </Dropdown>
  );
}
