import { known, unknown } from "@trunkline/migration";
import type { Known, MoveFacts, ImageIdentity, Virtiofsd } from "@trunkline/migration";
import type { VmDescription, VmSharedFolder } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { inspectPaths } from "./disk-look.ts";
import { compare } from "./disk-place.ts";
import { problemIn } from "./host-questions.ts";
import type { HostAnswers, HostQuestion } from "./host-questions.ts";
import { noShell } from "@trunkline/ports";

/** Writes no test file, because the guest would see it. */
export async function compareFolders(
  source: HostShell | undefined,
  target: HostShell | undefined,
  { needs }: VmDescription,
  signal: AbortSignal,
): Promise<NonNullable<MoveFacts["sharedFolders"]>> {
  const paths = (needs?.sharedFolders ?? []).flatMap(({ path }) => path ?? []);
  if (paths.length === 0) return [];
  const [there, here] = await Promise.all([inspectPaths(source, paths, signal), inspectPaths(target, paths, signal)]);
  return paths.map((path, at) => {
    const [from, to] = [there[at], here[at]];
    const notKnown: ImageIdentity = {
      kind: "unknown",
      why: "the file system does not show whether the hosts share the folder",
    };
    return { path, found: from === undefined || to === undefined ? notKnown : (compare(from, to) ?? notKnown) };
  });
}

/** Checks the virtiofsd that libvirt started, else the usual paths (Debian, Fedora, Arch; QEMU before 8.0). */
export function virtiofsdQuestions({ needs }: VmDescription): readonly HostQuestion[] {
  const served = (needs?.sharedFolders ?? []).filter(({ path }) => path !== undefined);
  if (served.length === 0) return [];
  // Runs only programs with this name, whatever the definition contains.
  const named = served.flatMap(({ binary = "" }: VmSharedFolder) => (binary.endsWith("/virtiofsd") ? [binary] : []));
  const usual = ["/usr/libexec/virtiofsd", "/usr/lib/virtiofsd", "/usr/lib/qemu/virtiofsd"];
  return [...new Set(named.length === served.length ? named : [...named, ...usual])].map(
    (path) => `virtiofsd:${path}` as const,
  );
}

/** Prefers a virtiofsd that cannot migrate, because all of them must migrate. */
export function virtiofsdIn(answers: HostAnswers, questions: readonly HostQuestion[]): Known<Virtiofsd> {
  const all = questions.flatMap((question) => answers.get(question) ?? []);
  const found = all.flatMap((answer) =>
    answer.known && answer.value.status === 0 ? [readVirtiofsd(answer.value.text)] : [],
  );
  const one = found.find(({ canMigrate }) => !canMigrate) ?? found[0];
  if (one !== undefined) return known(one);
  const [first] = all;
  if (first === undefined) return unknown(noShell);
  return first.known ? unknown(problemIn(first.value)) : first;
}

/**
 * libvirt checks the same capability (qemuVhostUserFillFSCapabilities), which virtiofsd has since 1.11. The older virtiofsd of QEMU has QEMU's version number
 * and cannot migrate.
 */
export function readVirtiofsd(text: string): Virtiofsd {
  const version = /^.*?virtiofsd (?:version )?(\d[\w.]*)/m.exec(text)?.[1] ?? "of unknown version";
  return { name: `virtiofsd ${version}`, canMigrate: text.includes('"migrate-precopy"') };
}
