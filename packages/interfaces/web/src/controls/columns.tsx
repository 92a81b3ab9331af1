import type { ReactNode } from "react";
import "./columns.css";

export const Columns = ({ children }: { readonly children: ReactNode }) => <div className="tl-columns">{children}</div>;

export const Stack = ({ children }: { readonly children: ReactNode }) => <div className="tl-stack">{children}</div>;
