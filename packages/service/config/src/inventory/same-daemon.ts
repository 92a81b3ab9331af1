/** Finds inventory entries that use the same libvirt daemon, which would list each VM twice. */

interface Addressed {
  readonly name: string;
  readonly uri: string;
}

/** @returns pairs that certainly match. `kvm1` and `kvm1.example.org` can be different hosts. */
export function sameDaemons<Host extends Addressed>(hosts: readonly Host[]): readonly (readonly [Host, Host])[] {
  const first = new Map<string, Host>();
  return hosts.flatMap((host) => {
    const place = placeOf(host.uri);
    const known = first.get(place);
    if (known === undefined) first.set(place, host);
    return known === undefined ? [] : [[known, host] as const];
  });
}

export const isSameDaemon = (one: string, other: string): boolean => placeOf(one) === placeOf(other);

/**
 * Returns the parts of the URI that identify the daemon. Host names ignore case, and the login does not matter for the
 * system daemon.
 */
function placeOf(uri: string): string {
  if (!URL.canParse(uri)) return uri;
  const { protocol, username, hostname, port, pathname, search } = new URL(uri);
  // In libvirt URIs, `+` is not a space, and `;` also separates parameters.
  const libvirtSearch = new URLSearchParams(search.replaceAll("+", "%2B").replaceAll(";", "&"));
  const parameters = [...libvirtSearch].filter(([name]) => !loginParameters.has(name)).map((pair) => pair.join("="));
  const transport = protocol === "qemu:" && hostname === "" ? "qemu+unix:" : protocol;
  const user = pathname === "/system" ? "" : username;
  return [transport, user, hostname.toLowerCase().replace(/\.$/, ""), port, pathname, ...parameters.toSorted()].join(
    " ",
  );
}

const loginParameters: ReadonlySet<string> = new Set(["keyfile", "pkipath", "no_verify", "no_tty"]);
