/** Notifications about the results of the user's own actions. Other changes are shown as events. */
import { Alert, AlertActionCloseButton, AlertGroup } from "@patternfly/react-core";
import { createContext, useCallback, useContext, useState } from "react";
import type { ReactNode } from "react";
import type { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";
import { errorText, hintText } from "../show/error-text.ts";
import "./notices.css";

export interface Notice {
  readonly variant: "success" | "danger" | "warning" | "info";
  readonly title: string;
  readonly text?: ReactNode;
}

type Notify = (notice: Notice) => void;

const NoticesContext = createContext<Notify>(() => undefined);

export const useNotices = (): Notify => useContext(NoticesContext);

/** @param title such as "Could not reboot web-02". After a timeout, this is unknown: the request may still take effect. */
export const refusalNotice = (title: string, error: TrunklineError): Notice => ({
  variant: "danger",
  title: error.code === "service.timeout" ? title.replace(/^Could not /, "No answer to the request to ") : title,
  text: `${errorText(error)}. ${hintText(error)}`,
});

export function NoticesProvider({ children }: { readonly children: ReactNode }) {
  const [notices, setNotices] = useState<readonly (Notice & { readonly key: string })[]>([]);
  const notify = useCallback<Notify>((notice) => {
    setNotices((before) => [{ ...notice, key: crypto.randomUUID() }, ...before].slice(0, limits.notices));
  }, []);
  const drop = (key: string): void => {
    setNotices((before) => before.filter((notice) => notice.key !== key));
  };
  return (
    <NoticesContext value={notify}>
      {children}
      <AlertGroup isToast isLiveRegion>
        {notices.map(({ key, variant, title, text }) => (
          <Alert
            component="p"
            key={key}
            variant={variant}
            title={title}
            // Errors stay visible until the user closes them.
            timeout={variant === "danger" ? false : limits.noticeMs}
            onTimeout={() => drop(key)}
            actionClose={<AlertActionCloseButton onClose={() => drop(key)} />}
          >
            {text}
          </Alert>
        ))}
      </AlertGroup>
    </NoticesContext>
  );
}
