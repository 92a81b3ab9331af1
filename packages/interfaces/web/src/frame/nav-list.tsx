/** The navigation has one entry for each section. The screens of a section are tabs above its page. */
import { Nav, NavItem, NavList as NavItems } from "@patternfly/react-core";
import { memo } from "react";
import { Link, useLocation, useNavigate } from "react-router";
import type { Screen } from "../app/screen.ts";
import { navScreens } from "../app/screens.ts";
import { useOnlyManaged } from "../cluster/use-only-managed.ts";
import { useCommand } from "../commands/commands.tsx";
import type { Command } from "../commands/sheet.tsx";

const shownScreens = (isManaged: boolean): readonly Screen[] =>
  navScreens.filter(({ needsLibvirt }) => !(isManaged && needsLibvirt));

export function NavList() {
  const { pathname } = useLocation();
  const isManaged = useOnlyManaged();
  return <Items pathname={pathname} isManaged={isManaged} />;
}

export function SectionTabs() {
  const { pathname } = useLocation();
  const shown = shownScreens(useOnlyManaged());
  const section = shown.find(({ path }) => path === pathname)?.nav?.section;
  const tabs = shown.filter(({ nav }) => section !== undefined && nav?.section === section);
  if (tabs.length < 2) return null;
  return (
    <nav aria-label="Tabs" className="tl-tabs">
      {tabs.map(({ path, title }) => (
        <Link key={path} to={path} aria-current={path === pathname ? "page" : undefined}>
          {title}
        </Link>
      ))}
    </nav>
  );
}

interface ItemsProps {
  readonly pathname: string;
  readonly isManaged: boolean;
}

/** Rendered again only if the path changes, not for other changes of the address. */
const Items = memo(function Items({ pathname, isManaged }: ItemsProps) {
  const shown = shownScreens(isManaged);
  const active = shown.find(({ path }) => isWithin(pathname, path))?.nav?.section;
  const firsts = shown.filter(
    ({ nav }, at) => nav?.section !== undefined && nav.section !== shown[at - 1]?.nav?.section,
  );
  return (
    <Nav aria-label="Screens">
      <NavItems>
        {firsts.map(({ path, nav }) => (
          <NavItem key={path} isActive={nav?.section === active} itemId={path}>
            <Link to={path} aria-current={nav?.section === active ? "page" : undefined}>
              {nav?.section}
            </Link>
          </NavItem>
        ))}
      </NavItems>
      {shown.map((screen) => (
        <ScreenCommands key={screen.path} screen={screen} />
      ))}
    </Nav>
  );
});

const isWithin = (pathname: string, path: string): boolean =>
  pathname === path || (path !== "/" && pathname.startsWith(`${path}/`));

function RegisteredCommand(command: Command) {
  useCommand(command);
  return null;
}

function ScreenCommands({ screen }: { readonly screen: Screen }) {
  const navigate = useNavigate();
  const { title, shortcut, path, alsoCalled = [], commands = [] } = screen;
  useCommand({
    keys: shortcut,
    label: `Go to ${title}`,
    alsoCalled: [title, ...alsoCalled],
    run: () => void navigate(path),
  });
  return commands.map(({ address, ...command }) => (
    <RegisteredCommand key={command.label} {...command} run={() => void navigate(address)} />
  ));
}
