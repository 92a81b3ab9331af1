/** Breadcrumbs: links to the pages above the current one. They follow from the addresses of the screens. */
import "./trail.css";
import { useLocation } from "react-router";
import { screens } from "../app/screens.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { ScreenLink } from "./screen-link.tsx";
import { trailOf } from "./trail-of.ts";
import type { Crumb } from "./trail-of.ts";

const useTrail = (): readonly Crumb[] => trailOf(screens, useLocation());

/** @param title heading of the current page, used if the address contains only an ID. */
export function Trail({ title }: { readonly title: string }) {
  const crumbs = useTrail();
  const current = crumbs.at(-1);
  if (current === undefined || crumbs.length < 2) return null;
  return (
    <nav aria-label="Breadcrumb" className="tl-trail">
      <ol>
        {crumbs.slice(0, -1).map((crumb) => (
          <li key={crumb.address}>
            <CrumbLink crumb={crumb} />
          </li>
        ))}
        <li aria-current="page">{current.value === undefined ? current.title : title}</li>
      </ol>
    </nav>
  );
}

export function ParentLink() {
  const crumb = useTrail().at(-2);
  return crumb === undefined ? <ScreenLink to="/">Overview</ScreenLink> : <CrumbLink crumb={crumb} />;
}

function CrumbLink({ crumb: { address, path, title, value } }: { readonly crumb: Crumb }) {
  if (value !== undefined && path === "/vms/:id") return <VmLink vm={value} />;
  return <ScreenLink to={address}>{value ?? title}</ScreenLink>;
}

/** @param vm UUID or name, as in the address. */
function VmLink({ vm }: { readonly vm: string }) {
  const { data } = useAnswer("vms.show", { params: { id: vm } }, { everyMs: limits.slowRefreshMs });
  return (
    <ScreenLink to={`/vms/${data?.id ?? encodeURIComponent(vm)}`}>{data?.vm.name ?? "Virtual machine"}</ScreenLink>
  );
}
