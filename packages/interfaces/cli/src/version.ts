/** Version from the repository's package.json. A release contains the version as plain text. */
import { readFileSync } from "node:fs";

const manifest = JSON.parse(readFileSync(new URL("../../../../package.json", import.meta.url), "utf8")) as {
  readonly version: string;
};

export const version = manifest.version;
