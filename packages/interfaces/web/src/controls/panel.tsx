import { useId } from "react";
import type { ReactNode } from "react";
import "./panel.css";

export interface PanelProps {
  readonly title: string;
  readonly beside?: ReactNode;
  readonly children: ReactNode;
  readonly isWide?: boolean;
}

export function Panel({ title, beside, children, isWide }: PanelProps) {
  const id = useId();
  return (
    <section className="tl-panel" data-wide={isWide === true} aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        <span className="tl-subtle">{beside}</span>
      </header>
      {children}
    </section>
  );
}

export function Panels({ children }: { readonly children: ReactNode }) {
  return <div className="tl-panels">{children}</div>;
}
