/**
 * Reads captures with tshark and returns flat lists of named values. Ignores the user's Wireshark settings, verifies
 * checksums, and does not reassemble fragments.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface TsharkPacket {
  /** Names of the dissectors, outermost first. */
  readonly protocols: readonly string[];
  /** Values by field name, in the order of the packet. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  /** True if the packet ended before its dissector did. */
  readonly isMalformed: boolean;
}

const tshark = "tshark";
/** Installed together with tshark. */
const mergecap = "mergecap";

const version = spawnSync(tshark, ["--version"], { encoding: "utf8" });
const isInstalled = version.error === undefined && version.status === 0;

/** The version, or the reason why the tests are skipped. */
export const tsharkName = isInstalled
  ? (/\b\d+\.\d+\.\d+/.exec(version.stdout)?.[0] ?? "of an unknown version")
  : "skipped: it is not installed";

/** Prints the reason if the tests have to be skipped. Call this when a test file is loaded. */
export function lacksTshark(): boolean {
  if (!isInstalled) process.stderr.write(`tshark ${tsharkName}\n`);
  return !isInstalled;
}

const preferences = [
  "ip.check_checksum:TRUE",
  "udp.check_checksum:TRUE",
  "ip.defragment:FALSE",
  "ipv6.defragment:FALSE",
  // Otherwise tshark may read zeros at the end of a frame as a frame check sequence.
  "eth.fcs:Never",
];

/** Default VXLAN port of Linux. tshark assigns it to OTV. */
const linuxVxlan = "udp.port==8472,vxlan";

/** A few packets result in a megabyte of text. */
const MAX_OUTPUT_BYTES = 512 * 1024 * 1024;

/** Decodes a pcap or pcapng capture. */
export function tsharkRead(capture: Uint8Array): readonly TsharkPacket[] {
  return inFolder((folder) => {
    const file = join(folder, "capture");
    writeFileSync(file, capture);
    const options = [
      "-n",
      "-r",
      file,
      "-T",
      "pdml",
      "-d",
      linuxVxlan,
      ...preferences.flatMap((preference) => ["-o", preference]),
    ];
    return packetsOf(run(tshark, options, folder));
  });
}

/** Joins captures with different link types to one pcapng capture, with mergecap from the tshark package. */
export function mergedCaptures(paths: readonly string[]): Uint8Array {
  return inFolder((folder) => {
    const options = ["-a", "-F", "pcapng", "-w", "-", ...paths];
    const { stdout, status, stderr } = spawnSync(mergecap, options, { maxBuffer: MAX_OUTPUT_BYTES, cwd: folder });
    if (status !== 0) throw new Error(`mergecap: ${String(stderr)}`);
    return stdout;
  });
}

function run(command: string, options: readonly string[], folder: string): string {
  const { stdout, status, stderr } = spawnSync(command, options, {
    encoding: "utf8",
    maxBuffer: MAX_OUTPUT_BYTES,
    env: { ...process.env, HOME: folder, XDG_CONFIG_HOME: folder, LC_ALL: "C.UTF-8", TZ: "UTC" },
  });
  if (status !== 0) throw new Error(`${command} ${options.join(" ")}: ${stderr}`);
  return stdout;
}

function inFolder<T>(act: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-tshark-"));
  try {
    return act(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const malformed = "_ws.malformed";

/**
 * PDML contains three XML elements: packet, proto and field. The latter two can be nested. Only their order matters.
 */
function packetsOf(pdml: string): readonly TsharkPacket[] {
  return pdml
    .split("<packet>")
    .slice(1)
    .map((text) => {
      const protocols: string[] = [];
      const values = new Map<string, string[]>();
      for (const [, element, attributes = ""] of text.matchAll(/<(proto|field) ([^>]*)>/g)) {
        const name = attribute(attributes, "name");
        if (element === "proto") protocols.push(name);
        else values.set(name, [...(values.get(name) ?? []), attribute(attributes, "show")]);
      }
      return { protocols, values, isMalformed: protocols.includes(malformed) };
    });
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

function attribute(attributes: string, name: string): string {
  const text = new RegExp(`(?:^| )${name}="([^"]*)"`).exec(attributes)?.[1] ?? "";
  return text.replaceAll(/&(?:#x([0-9a-f]+)|(\w+));/gi, (whole, code: string | undefined, entity: string) =>
    code === undefined ? (entities[entity] ?? whole) : String.fromCodePoint(Number.parseInt(code, 16)),
  );
}
