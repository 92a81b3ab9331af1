/**
 * Checks a controller's certificate by its fingerprint, so that controllers and commands on the same machine need no
 * certificate authority.
 */
import type { RequestOptions } from "node:https";
import { connect } from "node:tls";

/** @param certificate SHA-256 fingerprint. @returns the option `createConnection` of a request. */
export const pinnedConnection =
  ({ hostname, port }: URL, certificate: string): NonNullable<RequestOptions["createConnection"]> =>
  (_, opened) => {
    const host = hostname.replaceAll(/^\[|\]$/g, "");
    const socket = connect({ host, port: Number(port === "" ? 443 : port), rejectUnauthorized: false });
    socket.once("error", (error) => {
      opened(error, socket);
    });
    socket.once("secureConnect", () => {
      if (socket.getPeerCertificate().fingerprint256 === certificate) opened(null, socket);
      else socket.destroy(new Error("it shows another certificate than the controller"));
    });
    return undefined;
  };
