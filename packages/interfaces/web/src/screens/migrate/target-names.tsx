/** Chooses the networks and the storage pool that a VM gets on its target. */
import { useState } from "react";
import { isPoolOfFiles } from "@trunkline/migration";
import type { MovePreview, NetworkChoice } from "@trunkline/model";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { ChoiceField } from "../../controls/text-field.tsx";
import { useSearch } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import type { Options } from "../../moves/options.ts";

/** @param plain the dry run without these options. Its proven matches apply unless the user has chosen otherwise. */
export function namesOf(search: URLSearchParams, plain: MovePreview | undefined): Options {
  const networks = (plain?.networkChoices ?? []).flatMap((choice) => {
    const to = selected(search, choice);
    return to === choice.to ? [] : [{ from: choice.from, to }];
  });
  const pool = search.get("storage") ?? "";
  return { ...(networks.length > 0 && { networks }), ...(pool !== "" && { storage: [{ to: pool }] }) };
}

function selected(search: URLSearchParams, { from, to, match }: NetworkChoice): string {
  const chosen = search.getAll("network").find((pair) => pair.startsWith(`${from}=`));
  return chosen?.slice(from.length + 1) ?? match ?? to;
}

export function TargetNames({ plain }: { readonly plain: MovePreview }) {
  const { target, networkChoices = [], outcome } = plain;
  const [search, changeSearch] = useSearch();
  // A missing VLAN is repaired on the switch, unless packets have proven another network.
  const mayHelp =
    networkChoices.some(({ to, match }) => (match ?? to) !== to) ||
    !plain.checks.some(({ rule, severity }) => rule === "vlan-trunked" && severity === "block");
  const [isOpen, setOpen] = useState(
    (outcome === "refused" && mayHelp) || search.has("network") || search.has("storage"),
  );
  const pools = useAnswer("storage.pools", {}, { everyMs: limits.slowRefreshMs, enabled: isOpen });
  const set = (name: "network" | "storage", change: (before: readonly string[]) => readonly string[]): void =>
    changeSearch((next) => {
      const values = change(next.getAll(name));
      next.set("target", target);
      // The user has accepted the checks of the previous choice only.
      for (const outdated of [name, "accept"]) next.delete(outdated);
      for (const value of values) next.append(name, value);
    });
  const connect = (from: string, to: string): void =>
    set("network", (pairs) => [...pairs.filter((pair) => !pair.startsWith(`${from}=`)), `${from}=${to}`]);
  const pool = search.get("storage") ?? "";
  const usable = (pools.data?.items ?? []).filter(
    ({ hosts, isActive, type }) => hosts.includes(target) && isActive && isPoolOfFiles(type),
  );
  const poolNames = [...new Set(["", ...usable.map(({ name }) => name), pool])];
  return (
    <details className="tl-how" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Network and storage on {target}</summary>
      {isOpen && (
        <div className="tl-how__fields">
          {networkChoices.map((choice) => (
            <ChoiceField
              key={choice.from}
              label={`Network for ${choice.from}`}
              value={selected(search, choice)}
              choices={[...new Set([choice.to, ...choice.offered, selected(search, choice)])].map(
                (name) => [name, labelOf(choice, name)] as const,
              )}
              change={(to) => connect(choice.from, to)}
            />
          ))}
          <ChoiceField
            label="Storage pool"
            value={pool}
            choices={poolNames.map((name) => [name, name === "" ? "Same as now" : name] as const)}
            change={(name) => set("storage", () => (name === "" ? [] : [name]))}
          />
        </div>
      )}
      <ErrorAlert error={pools.error} />
    </details>
  );
}

const labelOf = ({ offered, match }: NetworkChoice, name: string): string =>
  name === match ? `${name} (proven by packets)` : offered.includes(name) ? name : `${name} (not found)`;
