import { Card, CardBody, CardTitle } from "@patternfly/react-core";
import type { ReactNode } from "react";
import mark from "../frame/mark.svg";
import "./login-page.css";

export const LoginCard = ({ title, children }: { readonly title: string; readonly children: ReactNode }) => (
  <main className="tl-login">
    <Card>
      <CardTitle component="h1" className="tl-login__title">
        <img src={mark} alt="" width="32" height="32" />
        {title}
      </CardTitle>
      <CardBody className="tl-login__body">{children}</CardBody>
    </Card>
  </main>
);
