import { Nav, NavItem, NavList as NavItems } from "@patternfly/react-core";
import { memo } from "react";
import { Link, useLocation, useNavigate } from "react-router";
import type { Screen } from "../app/screen.ts";
import { navScreens } from "../app/screens.ts";
import { useOnlyManaged } from "../cluster/use-only-managed.ts";
import { useCommand } from "../commands/commands.tsx";
import type { Command } from "../commands/sheet.tsx";

export function NavList() {
  const { pathname } = useLocation();
  const isManaged = useOnlyManaged();
  return <Items pathname={pathname} isManaged={isManaged} />;
}

interface ItemsProps {
  readonly pathname: string;
  readonly isManaged: boolean;
}

/** Rendered again only if the path changes, not for other changes of the address. */
const Items = memo(function Items({ pathname, isManaged }: ItemsProps) {
  const shown = navScreens.filter(({ needsLibvirt }) => !(isManaged && needsLibvirt));
  return (
    <Nav aria-label="Screens">
      <NavItems>
        {shown.map((screen) => (
          <ScreenItem key={screen.path} screen={screen} isActive={isWithin(pathname, screen.path)} />
        ))}
      </NavItems>
    </Nav>
  );
});

const isWithin = (pathname: string, path: string): boolean =>
  pathname === path || (path !== "/" && pathname.startsWith(`${path}/`));

function RegisteredCommand(command: Command) {
  useCommand(command);
  return null;
}

function ScreenItem({ screen, isActive }: { readonly screen: Screen; readonly isActive: boolean }) {
  const navigate = useNavigate();
  const { title, shortcut, path, alsoCalled = [], commands = [] } = screen;
  useCommand({
    keys: shortcut,
    label: `Go to ${title}`,
    alsoCalled: [title, ...alsoCalled],
    run: () => void navigate(path),
  });
  return (
    <>
      {/* NavItem uses a single child as the link itself, but puts another link around several children. */}
      <NavItem isActive={isActive} itemId={path} className={screen.within === undefined ? "" : "tl-nav-within"}>
        <Link to={path} aria-current={isActive ? "page" : undefined}>
          {title}
        </Link>
      </NavItem>
      {commands.map(({ address, ...command }) => (
        <RegisteredCommand key={command.label} {...command} run={() => void navigate(address)} />
      ))}
    </>
  );
}
