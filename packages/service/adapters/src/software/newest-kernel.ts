/**
 * Returns the release of the newest installed kernel that has the flavour of the running one, such as `-cloud-amd64` or
 * `+debug`. If that flavour is no longer installed, all kernels count.
 */
export function newestKernel(running: string, files: readonly string[]): string | undefined {
  const releases = files.map((file) => file.replace(/^.*\/vmlinuz-/, "")).filter((release) => !noKernel.test(release));
  const alike = releases.filter((release) => flavourOf(release) === flavourOf(running));
  return (alike.length > 0 ? alike : releases).toSorted(compareReleases).at(-1);
}

/** Rescue images, backups, signatures, and names without a version, such as Alpine's `vmlinuz-lts`. */
const noKernel = /^\D|rescue|\.(?:old|bak|orig|sig|hmac|signed|dpkg-\w+|rpm\w+)$/;

const flavourOf = (release: string): string =>
  /(?:-[a-z][a-z\d]*)+$|\+[a-z\d+-]+$/.exec(release.replace(/\+(?:deb\d|bpo)[^-]*/, ""))?.[0] ?? "";

/**
 * rpm's order (rpm-version(7)): runs of digits and of letters are compared in turn, and digits are newer than letters.
 * So `553.22.1.el8_10` is newer than `553.el8_10`, which `ls -v` and `sort -V` put last.
 */
function compareReleases(one: string, other: string): number {
  const [first, second] = [segmentsOf(one), segmentsOf(other)];
  for (const [at, own] of first.entries()) {
    const opposite = second[at];
    if (opposite === undefined) break;
    const [isNumber, isOppositeNumber] = [/^\d/.test(own), /^\d/.test(opposite)];
    if (isNumber !== isOppositeNumber) return isNumber ? 1 : -1;
    const order = isNumber ? Number(own) - Number(opposite) : Number(own > opposite) - Number(own < opposite);
    if (order !== 0) return order;
  }
  return first.length - second.length;
}

const segmentsOf = (release: string): readonly string[] => release.match(/\d+|[a-z]+/gi) ?? [];
