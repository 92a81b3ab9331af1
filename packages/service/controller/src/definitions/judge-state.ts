/** Decides with which UEFI variables and TPM state a host would start a VM: with its own files, or with the copy. Pure. */
import type { ImageIdentity } from "@trunkline/migration";
import type { BackedUpState, BackedUpVm, HostName } from "@trunkline/model";
import { isLocalType } from "../facts/disks/disk-place.ts";

/** What the starting host has at the path. */
export interface StateOnTarget {
  readonly target: HostName;
  readonly file: ImageIdentity;
  readonly folder: ImageIdentity;
  /** Null: the path has no data. Undefined: unknown. */
  readonly checksum: string | null | undefined;
}

export type StateUse = { readonly kind: "as-is" | "copy" } | { readonly kind: "held"; readonly why: string };

export const stateNames = { uefi: "UEFI variables", tpm: "TPM state" } as const;

/** Records of earlier releases have only the copy of the variables. */
export const stateFilesOf = ({ stateFiles, uefiVariables }: BackedUpVm): readonly BackedUpState[] =>
  stateFiles ?? (uefiVariables === null ? [] : [{ kind: "uefi", path: uefiVariables.path }]);

export const copyOf = (kept: BackedUpVm, { kind }: BackedUpState): string | undefined =>
  kind === "tpm" ? kept.tpmState : kept.uefiVariables?.base64;

/** Files on a file server are not polled, because each poll would leave a hanging process when the server stalls. */
export const isOnShare = ({ image }: BackedUpState): boolean =>
  image?.place.kind === "file" && image.place.mount?.share !== undefined;

export function stateUse(kept: BackedUpVm, state: BackedUpState, found: StateOnTarget): StateUse {
  const { target, file, folder, checksum } = found;
  const what = `the VM's ${stateNames[state.kind]} in ${state.path}`;
  const isMissing = file.kind === "absent" || checksum === null;
  const isUnused = state.kind === "uefi" && state.checksum === null && state.whyNoCopy === undefined;
  if (isMissing && isUnused) return { kind: "as-is" };
  const isOwn = target === kept.host;
  if (isOwn && !isMissing)
    return checksum === undefined && file.kind !== "same"
      ? held(`could not check whether ${target} has ${what}`)
      : { kind: "as-is" };
  // swtpm and editors replace files, so the same name in a shared folder counts, whatever its inode is.
  if (!isOwn && (file.kind === "same" || folder.kind === "same")) {
    if (isMissing) return held(`${target} shares the folder with ${kept.host}, but does not find ${what}`);
    return file.kind === "same" || checksum !== undefined
      ? { kind: "as-is" }
      : held(`could not check whether ${target} has ${what}`);
  }
  if (isOnShare(state)) return held(`nothing proves that ${target} has the shared storage with ${what}`);
  if (state.whyNoCopy !== undefined) return held(noCopyText(kept, state));
  if (copyOf(kept, state) === undefined) return held(`${target} has a file of unknown origin in place of ${what}`);
  const isOtherFile = file.kind === "different" || file.kind === "copy";
  const isEqual = checksum !== undefined && checksum === state.checksum;
  return isMissing || isOtherFile || isEqual
    ? { kind: "copy" }
    : held(
        `${what} may be newer on ${target} than the copy, because nothing shows whether ${kept.host} shares the path`,
      );
}

/** Names the state that no other host can get, because it is neither copied nor possibly shared. */
export const statesOnlyAtHome = (kept: BackedUpVm): readonly string[] =>
  stateFilesOf(kept).flatMap((state) => {
    const place = state.image?.place;
    const mayBeShared = place?.kind === "device" || (place?.kind === "file" && !isLocalType(place.mount?.type ?? ""));
    return state.whyNoCopy === undefined || mayBeShared ? [] : [noCopyText(kept, state)];
  });

/** Names the state that a person who starts the VM from the printed definition would lack. */
export const statesLeftOut = (kept: BackedUpVm): readonly string[] =>
  stateFilesOf(kept).flatMap((state) => {
    if (state.kind === "tpm")
      return [`the VM's TPM state in ${state.path} is not included: a host without it would start an empty TPM`];
    return state.whyNoCopy === undefined ? [] : [noCopyText(kept, state)];
  });

const noCopyText = ({ host }: BackedUpVm, { kind, whyNoCopy }: BackedUpState): string =>
  `the VM's ${stateNames[kind]} ${kind === "uefi" ? "are" : "is"} only on ${host}: ${whyNoCopy}`;

const held = (why: string): StateUse => ({ kind: "held", why });
