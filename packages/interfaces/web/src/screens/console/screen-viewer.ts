import RFB from "@novnc/novnc";
import type { Show } from "./viewer.ts";

/** RFB replaces the handlers of the socket immediately, so no data is lost. */
export const show: Show = (container, channel, callbacks) => {
  const viewer = new RFB(container, channel);
  viewer.scaleViewport = true;
  viewer.addEventListener("connect", () => {
    viewer.focus();
    callbacks.onConnected();
  });
  viewer.addEventListener("credentialsrequired", () => {
    void callbacks.askPassword().then((password) => {
      if (password !== undefined) {
        viewer.sendCredentials({ password });
        return;
      }
      callbacks.onFailure("No VNC password entered");
      viewer.disconnect();
    });
  });
  viewer.addEventListener("securityfailure", () => callbacks.onFailure("Wrong VNC password"));
  return {
    close: () => viewer.disconnect(),
    focus: () => viewer.focus(),
    pressCtrlAltDel: () => viewer.sendCtrlAltDel(),
  };
};
