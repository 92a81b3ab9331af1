export const sizeText = (bytes: number): string =>
  bytes >= bytesPerGiB ? `${(bytes / bytesPerGiB).toFixed(1)} GiB` : `${Math.round(bytes / 2 ** 20)} MiB`;

const bytesPerGiB = 2 ** 30;
