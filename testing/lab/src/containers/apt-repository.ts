/** Builds small Debian packages, and a flat apt repository that offers them. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "../process/run.ts";

export type DebianPackage = {
  readonly name: string;
  readonly version: string;
  /** More fields of the control file, such as `Conflicts`. */
  readonly fields?: Readonly<Record<string, string>>;
  /** Content by absolute path. Files in /etc are configuration files. */
  readonly files?: Readonly<Record<string, string>>;
  /** Shell script that runs after the files are unpacked. */
  readonly postinst?: string;
};

/** Replaces the packages that the repository in this folder offers. */
export async function writeRepository(folder: string, packages: readonly DebianPackage[]): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const entries: string[] = [];
  for (const one of packages) entries.push(await buildPackage(folder, one));
  const index = entries.join("\n");
  const release = `Date: ${new Date().toUTCString()}\nSHA256:\n ${sha256(index)} ${Buffer.byteLength(index)} Packages\n`;
  for (const [name, text] of Object.entries({ Packages: index, Release: release })) {
    writeFileSync(join(folder, `${name}.new`), text);
    renameSync(join(folder, `${name}.new`), join(folder, name));
  }
}

/** @returns the package's entry in the index. */
async function buildPackage(
  folder: string,
  { name, version, fields = {}, files = {}, postinst = "" }: DebianPackage,
): Promise<string> {
  const all = { Package: name, Version: version, Architecture: "all", Maintainer: "Trunkline lab", ...fields };
  const control = Object.entries({ ...all, Description: "package of the lab" })
    .map(([field, value]) => `${field}: ${value}\n`)
    .join("");
  const [tree, file] = [join(folder, "tree"), `${name}_${version}_all.deb`];
  const conffiles = Object.keys(files).flatMap((path) => (path.startsWith("/etc/") ? [`${path}\n`] : []));
  const content = {
    ...files,
    "DEBIAN/control": control,
    "DEBIAN/conffiles": conffiles.join(""),
    "DEBIAN/postinst": `#!/bin/sh\n${postinst}\n`,
  };
  rmSync(tree, { recursive: true, force: true });
  for (const [path, text] of Object.entries(content)) {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), text);
  }
  await run(["chmod", "-R", "u=rwx,go=rx", tree]);
  await run(["dpkg-deb", "--root-owner-group", "-Zgzip", "--build", tree, join(folder, file)]);
  rmSync(tree, { recursive: true });
  const built = readFileSync(join(folder, file));
  return `${control}Filename: ./${file}\nSize: ${built.length}\nSHA256: ${sha256(built)}\n`;
}

const sha256 = (content: string | Buffer): string => createHash("sha256").update(content).digest("hex");
