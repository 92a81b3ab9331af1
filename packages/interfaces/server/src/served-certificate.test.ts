/** Renewal of the TLS certificate while the service runs, as seen by clients. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, writeFileSync } from "node:fs";
import { connect } from "node:tls";
import { expect, it } from "vitest";
import { makeCertificates } from "../../../service/config/src/certificates.fixture.ts";
import { systemClock } from "@trunkline/adapters";
import { listen } from "./listen.ts";
import { ServedCertificate } from "./served-certificate.ts";
import { startService } from "./service.fixture.ts";

it("uses a renewed certificate for new connections, and keeps the old one if the new one does not match its key", async () => {
  using certificates = makeCertificates();
  const [first, second, third] = ["first", "second", "third"].map((name) => certificates.sign(name, "IP:127.0.0.1"));
  if (first === undefined || second === undefined || third === undefined) throw new Error("three were signed");
  await using service = await startService({ tls: { cert: first.cert, key: first.key } });
  const port = Number(new URL(await listen(service.app, { host: "127.0.0.1", port: 0 })).port);
  const messages: string[] = [];
  const announced: string[] = [];
  const log = (text: unknown): void => void messages.push(String(text));
  let isDatabaseDown = false;
  const served = new ServedCertificate({
    app: service.app,
    files: first,
    clock: systemClock,
    logger: { info: log, warn: log },
    onRenewed: async ({ cert }) => {
      if (isDatabaseDown) throw new Error("the database is silent");
      announced.push(new X509Certificate(cert).subject);
    },
  });
  const receivedName = async (): Promise<string> => {
    const socket = connect({ port, host: "127.0.0.1", rejectUnauthorized: false });
    await once(socket, "secureConnect");
    const { CN } = socket.getPeerCertificate().subject;
    socket.destroy();
    return String(CN);
  };

  await served.observe();
  expect([await receivedName(), messages, announced]).toEqual(["first", [], []]);
  certificates.replace(first, second);
  await served.observe();
  expect([await receivedName(), announced]).toEqual(["second", ["CN=second"]]);

  copyFileSync(third.certFile, first.certFile);
  await served.observe();
  await served.observe();
  expect(await receivedName()).toBe("second");
  expect(messages.slice(1)).toEqual([
    expect.stringMatching(/cannot be used, so the previous one stays in use: .*mismatch/),
  ]);
  writeFileSync(first.certFile, "no certificate");
  await served.observe();
  expect([await receivedName(), messages.length]).toEqual(["second", 3]);

  certificates.replace(first, third);
  isDatabaseDown = true;
  await expect(served.observe()).rejects.toThrow("silent");
  isDatabaseDown = false;
  await served.observe();
  expect([await receivedName(), announced]).toEqual(["third", ["CN=second", "CN=third"]]);
});
