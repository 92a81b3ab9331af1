/** Expands Ansible's ranges, such as `kvm[1:3].example.org`. */

const limits = {
  hostsOfRange: 10_000,
} as const;

/**
 * @returns the names in order, or the text itself without a range.
 * @throws Error for an invalid range.
 */
export function expandRange(text: string): readonly string[] {
  const [whole, from = "", to = "", step = "1"] =
    /\[([0-9]+|[A-Za-z]):([0-9]+|[A-Za-z])(?::([0-9]+))?\]/.exec(text) ?? [];
  if (whole === undefined) return [text];
  const members = /\d/.test(from) && /\d/.test(to) ? numbers(from, to, Number(step)) : letters(from, to, Number(step));
  if (members.length === 0) throw new Error(`the range ${whole} is empty`);
  const names = members.flatMap((member) => expandRange(text.replace(whole, member)));
  if (names.length > limits.hostsOfRange) throw new Error(`${text} contains more than ${limits.hostsOfRange} hosts`);
  return names;
}

/** With a leading zero, all numbers have the same length: `[01:10]`. */
function numbers(from: string, to: string, step: number): readonly string[] {
  const width = from.startsWith("0") ? from.length : 0;
  return steps(Number(from), Number(to), step).map((number) => String(number).padStart(width, "0"));
}

function letters(from: string, to: string, step: number): readonly string[] {
  if (!/^[A-Za-z]{2}$/.test(from + to)) return [];
  return steps(from.charCodeAt(0), to.charCodeAt(0), step).map((code) => String.fromCharCode(code));
}

function steps(first: number, last: number, step: number): readonly number[] {
  if (step < 1 || last < first) return [];
  const count = Math.min(Math.floor((last - first) / step), limits.hostsOfRange) + 1;
  return Array.from({ length: count }, (_, at) => first + at * step);
}
