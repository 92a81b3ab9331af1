import { Masthead, MastheadBrand, MastheadContent, MastheadMain, MastheadToggle } from "@patternfly/react-core";
import { Page, PageSidebar, PageSidebarBody, PageToggleButton, SkipToContent } from "@patternfly/react-core";
import { useRef } from "react";
import { Link, Outlet } from "react-router";
import { SearchButton } from "../commands/search-button.tsx";
import { useFollowLinks } from "../controls/screen-link.tsx";
import { useLive } from "../live/live-provider.tsx";
import { ConnectionBanner } from "./connection-banner.tsx";
import { useHeadingFocus } from "./heading-focus.ts";
import { HelpLink } from "./help-link.tsx";
import mark from "./mark.svg";
import { ModeBadge } from "./mode-badge.tsx";
import { NavList, SectionTabs } from "./nav-list.tsx";
import { PauseBanner } from "./pause-banner.tsx";
import { PauseSwitch } from "./pause-switch.tsx";
import { TaskBar } from "./task-bar.tsx";
import { ThemeChoice } from "./theme-choice.tsx";
import { UserMenu } from "./user-menu.tsx";
import { ActiveAlarms, AlarmCount } from "../alarms/active-alarms.tsx";
import "./frame.css";
import { ignoreSecondClick } from "../controls/act-button.tsx";

const contentId = "content";

/** These elements do not depend on the screen, so they are created once. */
const masthead = (
  <Masthead>
    <MastheadMain>
      <MastheadToggle>
        <PageToggleButton isHamburgerButton aria-label="Navigation" variant="plain" />
      </MastheadToggle>
      <MastheadBrand>
        <Link to="/" className="tl-brand">
          <img src={mark} alt="" width="24" height="24" />
          Trunkline
        </Link>
      </MastheadBrand>
    </MastheadMain>
    <MastheadContent>
      <ModeBadge />
      <AlarmCount />
      <SearchButton />
      <PauseSwitch />
      <div className="tl-account">
        <HelpLink />
        <ThemeChoice />
        <UserMenu />
      </div>
    </MastheadContent>
  </Masthead>
);
const sidebar = (
  <PageSidebar>
    <PageSidebarBody>
      <NavList />
    </PageSidebarBody>
  </PageSidebar>
);

export function Frame() {
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const followLinks = useFollowLinks();
  const screen = useRef<HTMLDivElement>(null);
  useHeadingFocus(screen);
  return (
    <div
      className="tl-frame"
      data-connection={isLost ? "lost" : "live"}
      onClick={followLinks}
      onClickCapture={ignoreSecondClick}
    >
      <ActiveAlarms>
        <Page
          masthead={masthead}
          sidebar={sidebar}
          isManagedSidebar
          mainContainerId={contentId}
          skipToContent={<SkipToContent href={`#${contentId}`}>Skip to content</SkipToContent>}
        >
          <ConnectionBanner />
          <PauseBanner />
          <SectionTabs />
          <div className="tl-screen" ref={screen}>
            <Outlet />
          </div>
        </Page>
      </ActiveAlarms>
      <TaskBar />
    </div>
  );
}
