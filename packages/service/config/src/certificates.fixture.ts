/** Creates certificates with openssl in a temporary folder. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CertificatePair, PairFiles } from "./renewed.ts";

export interface Certificates extends Disposable {
  readonly folder: string;
  readonly caFile: string;
  /** Signs a certificate with this common name. Servers also need names or addresses. */
  sign(name: string, alternatives?: string): PairFiles & CertificatePair;
  /** Replaces one pair of files with another, like a renewal. */
  replace(place: PairFiles, by: PairFiles): void;
}

export function makeCertificates(): Certificates {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-certificates-"));
  const openssl = (...args: readonly string[]): void => {
    execFileSync("openssl", args, { cwd: folder, stdio: "pipe" });
  };
  const newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
  openssl("req", "-x509", ...newKey, "-days", "2", "-subj", "/CN=authority", "-keyout", "ca.key", "-out", "ca.pem");
  let count = 0;
  return {
    folder,
    caFile: join(folder, "ca.pem"),
    sign: (name, alternatives) => {
      count += 1;
      const [key, request, cert, extensions] = ["key", "csr", "pem", "ext"].map((end) =>
        join(folder, `${count}.${end}`),
      );
      const files = { certFile: cert ?? "", keyFile: key ?? "" };
      writeFileSync(extensions ?? "", alternatives === undefined ? "" : `subjectAltName=${alternatives}\n`);
      openssl("req", "-new", ...newKey, "-subj", `/CN=${name}`, "-keyout", files.keyFile, "-out", request ?? "");
      const authority = ["-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-days", "2"];
      openssl("x509", "-req", ...authority, "-in", request ?? "", "-extfile", extensions ?? "", "-out", files.certFile);
      return { ...files, cert: readFileSync(files.certFile, "utf8"), key: readFileSync(files.keyFile, "utf8") };
    },
    replace: (place, by) => {
      copyFileSync(by.certFile, place.certFile);
      copyFileSync(by.keyFile, place.keyFile);
    },
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  };
}
