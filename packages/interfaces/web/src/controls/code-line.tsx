/** Shows a command with a copy button, and optionally the same action as a request for curl. */
import { Button } from "@patternfly/react-core";
import { CopyIcon } from "@patternfly/react-icons/dist/esm/icons/copy-icon";
import { useState } from "react";
import type { ReactNode } from "react";
import "./code-line.css";

export interface CodeLineProps {
  readonly text: string;
  /** Shortened form of a long command. The button copies `text`. */
  readonly shown?: string;
  readonly label?: string;
  readonly curl?: string;
  /** Shows a long command completely, for example because the user is about to apply it. */
  readonly isOpen?: boolean;
}

/** Maximum length of a command that is shown completely. Longer ones take one line until the user opens them. */
const shortChars = 100;

export function CodeLine({ text, shown = text, label = "Copy command", curl, isOpen = false }: CodeLineProps) {
  const [copied, setCopied] = useState("");
  const copy = async (text: string, message: string): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(message);
  };
  const code = <code>{wordsOf(shown)}</code>;
  return (
    <span className="tl-code">
      {shown.length <= shortChars || isOpen ? (
        code
      ) : (
        <details>
          <summary title="Show or hide the whole command">{code}</summary>
        </details>
      )}
      <Button
        variant="plain"
        size="sm"
        aria-label={label}
        title={label}
        icon={<CopyIcon />}
        onClick={() => void copy(text, "Copied")}
      />
      {curl !== undefined && (
        <Button variant="link" size="sm" title={curl} onClick={() => void copy(curl, "Copied as curl")}>
          Copy as curl
        </Button>
      )}
      <span role="status" className="tl-code__said">
        {copied}
      </span>
    </span>
  );
}

/** Lines must not break after the hyphens of an option. */
const wordsOf = (text: string): ReactNode =>
  text.length > shortChars
    ? text
    : text.split(/(\s+)/).map((word, at) => (at % 2 === 1 ? word : <span key={at}>{word}</span>));
