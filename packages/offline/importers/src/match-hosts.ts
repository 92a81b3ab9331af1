/** Lists may write the same host with and without its domain, or in other case. Pure. */
import { append } from "@trunkline/model";

export class HostIndex<Host extends { readonly name: string }> {
  readonly #byLabel = new Map<string, Host[]>();

  constructor(hosts: readonly Host[] = []) {
    for (const host of hosts) this.add(host);
  }

  add(host: Host): void {
    append(this.#byLabel, firstLabel(host.name), host);
  }

  /** Hosts with exactly this name if there are any. Otherwise those that differ only by a missing domain. */
  named(name: string, isPossible: (host: Host) => boolean = () => true): readonly Host[] {
    const [wanted, label] = [plainName(name), firstLabel(name)];
    const hosts = (this.#byLabel.get(label) ?? []).filter(isPossible);
    const exact = hosts.filter((host) => plainName(host.name) === wanted);
    return exact.length > 0 ? exact : hosts.filter((host) => wanted === label || plainName(host.name) === label);
  }

  /** @returns undefined if no host or several hosts have the name. */
  only(name: string): Host | undefined {
    const [host, other] = this.named(name);
    return other === undefined ? host : undefined;
  }
}

export const plainName = (name: string): string => name.toLowerCase().replace(/\.$/, "");

const firstLabel = (name: string): string =>
  /^[\d.]+$|:/.test(name) ? name : (plainName(name).split(".", 1)[0] ?? "");
