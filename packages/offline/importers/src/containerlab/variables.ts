/**
 * Resolves environment variables in a topology file, in the notations of containerlab (hellt/envsubst). The environment
 * of the deployment is unknown, so all variables count as unset: `${X:=b}`, `${X:-b}`, `${X=b}` and `${X-b}` give b,
 * `${X:+b}` and `${X+b}` give an empty text. `${X}` and `$X` have no default and stay unchanged.
 */

const opening = /(\$)?\$\{([A-Za-z_]\w*)(:?[-=+])/;

export function withVariableDefaults(text: string): string {
  let done = "";
  for (let rest = text; ;) {
    const found = opening.exec(rest);
    const end = found === null ? undefined : endOf(rest, found.index + found[0].length);
    if (found === null || end === undefined) return done + rest;
    const [whole, escape, , operator = ""] = found;
    const value = rest.slice(found.index + whole.length, end);
    const isLiteral = escape !== undefined;
    const meant = operator.endsWith("+") ? "" : withVariableDefaults(value);
    done += rest.slice(0, found.index) + (isLiteral ? rest.slice(found.index + 1, end + 1) : meant);
    rest = rest.slice(end + 1);
  }
}

function endOf(text: string, start: number): number | undefined {
  let depth = 1;
  for (let at = start; at < text.length; at += 1) {
    if (text.startsWith("${", at)) depth += 1;
    if (text[at] === "}") depth -= 1;
    if (depth === 0) return at;
  }
  return undefined;
}

export function dataWithDefaults(value: unknown): unknown {
  if (typeof value === "string") return withVariableDefaults(value);
  if (Array.isArray(value)) return value.map(dataWithDefaults);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [withVariableDefaults(key), dataWithDefaults(inner)]),
  );
}
