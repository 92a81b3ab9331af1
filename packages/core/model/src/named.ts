/**
 * Finds the host or VM for a typed name: first by the exact name, then without regard to case, then hosts with or
 * without their domain. An ambiguous name is an error.
 */
import { TrunklineError } from "./errors.ts";
import type { HostName, VmId } from "./ids.ts";

interface NamedHost {
  readonly name: HostName;
  readonly uri?: string;
  readonly figures?: { readonly hostname: string } | null;
}

/** @returns undefined if no host matches. @throws host.unknown with the candidates if several match. */
export function hostNamed<Host extends NamedHost>(hosts: readonly Host[], typed: string): Host | undefined {
  const wanted = normalized(typed);
  if (wanted === "") return undefined;
  const matchers: readonly ((host: Host) => boolean)[] = [
    ({ name }) => name === typed,
    ({ name }) => normalized(name) === wanted,
    (host) => [addressOf(host), normalized(host.figures?.hostname ?? "")].includes(wanted),
    (host) => isInDomain(host, wanted),
  ];
  for (const matches of matchers) {
    const found = hosts.filter(matches);
    if (found.length > 1)
      throw new TrunklineError(
        "host.unknown",
        `"${typed}" matches several hosts: ${found.map(({ name }) => name).join(", ")}`,
        {
          hint: "Use the exact name from: trunkline host list",
          details: { host: typed, known: found.map(({ name }) => name) },
        },
      );
    if (found[0] !== undefined) return found[0];
  }
  return undefined;
}

export function vmsNamed<
  Vm extends { readonly id: VmId; readonly name: string; readonly managed?: { readonly key: string } },
>(vms: readonly Vm[], typed: string): readonly Vm[] {
  const found = vms.filter(({ id, name }) => name === typed || id === typed.toLowerCase());
  return found.length > 0
    ? found
    : vms.filter(({ name, managed }) => normalized(name) === normalized(typed) || managed?.key === typed);
}

/** Host names are case-insensitive. A dot at the end only marks a complete name. */
const normalized = (name: string): string => name.normalize("NFC").toLowerCase().replace(/\.$/, "");

const isAddress = (name: string): boolean => /^[\d.]+$|:/.test(name);
const firstLabel = (name: string): string => (isAddress(name) ? name : (name.split(".")[0] ?? name));

function addressOf({ uri = "" }: NamedHost): string {
  const [, bracketed, name = ""] = /^[^:]+:\/\/(?:[^/@]*@)?(?:\[([^\]]*)\]|([^/:?]*))/.exec(uri) ?? [];
  return normalized(bracketed ?? name);
}

/** `kvm2` matches `kvm2.example.org` and the reverse, unless the host's name or URI has another domain. */
function isInDomain(host: NamedHost, wanted: string): boolean {
  const names = [normalized(host.name), addressOf(host)].filter((name) => name !== "" && !isAddress(name));
  if (!names.some((name) => firstLabel(name) === firstLabel(wanted))) return false;
  return !wanted.includes(".") || names.every((name) => !name.includes("."));
}

/** True if the name matches one of the patterns, in which `*` stands for any text. */
export const isNamed = (name: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => isMatch(name, pattern));

/** Uses no regular expression, which would take exponential time for a pattern with many stars. */
function isMatch(name: string, pattern: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first)) return false;
  let end = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, end);
    if (found < 0) return false;
    end = found + part.length;
  }
  return name.slice(end).endsWith(last);
}
