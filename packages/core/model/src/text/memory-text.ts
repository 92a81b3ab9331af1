/** Exact MiB below 10 GiB, whole GiB above. */
export const memoryText = (mebibytes: number): string =>
  mebibytes < 10 * mebibytesPerGiB ? `${mebibytes} MiB` : `${Math.round(mebibytes / mebibytesPerGiB)} GiB`;

const mebibytesPerGiB = 1_024;
