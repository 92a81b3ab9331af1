import type { ReactNode } from "react";
import { Trail } from "./trail.tsx";
import "./screen-head.css";

export function ScreenHead({
  title,
  beside,
  children,
}: {
  readonly title: string;
  readonly beside?: ReactNode;
  readonly children?: ReactNode;
}) {
  return (
    <>
      <title>{`${title} · Trunkline`}</title>
      <Trail title={title} />
      <header className="tl-head">
        <h1 className="tl-title">{title}</h1>
        <span className="tl-subtle">{beside}</span>
        <div className="tl-head__actions">{children}</div>
      </header>
    </>
  );
}
