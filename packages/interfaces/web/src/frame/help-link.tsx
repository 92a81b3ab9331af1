import { Button } from "@patternfly/react-core";
import { OutlinedQuestionCircleIcon } from "@patternfly/react-icons/dist/esm/icons/outlined-question-circle-icon";
import { matchPath, useLocation } from "react-router";
import { screens } from "../app/screens.ts";

export function HelpLink() {
  const { pathname } = useLocation();
  const screen = screens.find(({ path }) => matchPath(path, pathname) !== null);
  const label = screen === undefined ? "Help" : `Help for ${screen.title}`;
  return (
    <Button
      component="a"
      variant="plain"
      href={`/help/${screen === undefined ? "" : `${screen.help}.html`}`}
      target="_blank"
      aria-label={label}
      title={label}
      icon={<OutlinedQuestionCircleIcon />}
    />
  );
}
