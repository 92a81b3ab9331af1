import type { ReactNode } from "react";
import { sentence } from "../show/error-text.ts";
import { firstClause } from "../show/short-text.ts";
import "./brief.css";

export interface BriefProps {
  readonly short: string;
  readonly children: ReactNode;
}

export const Brief = ({ short, children }: BriefProps) => (
  <details className="tl-brief">
    <summary>{short}</summary>
    {children}
  </details>
);

export function BriefText({ text }: { readonly text: string }) {
  const short = firstClause(text);
  return short === text ? sentence(text) : <Brief short={sentence(short)}>{sentence(text)}</Brief>;
}
