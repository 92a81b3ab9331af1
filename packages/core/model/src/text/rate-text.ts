const multiples = [
  { from: 1e9, text: "Gbit/s" },
  { from: 1e6, text: "Mbit/s" },
  { from: 1e3, text: "kbit/s" },
] as const;

export function rateText(bps: number): string {
  const { from, text } = multiples.find((multiple) => Math.abs(bps) >= multiple.from) ?? { from: 1, text: "bit/s" };
  return `${figureText(bps / from)} ${text}`;
}

export const ratioText = (ratio: number): string => `${Math.round(ratio * 100)} %`;

export const figureText = (value: number): string => String(Number(value.toPrecision(3)));
