import { Button } from "@patternfly/react-core";
import { TimesIcon } from "@patternfly/react-icons/dist/esm/icons/times-icon";
import { useEffect, useRef } from "react";
import type { HostName } from "@trunkline/model";
import { LoadBar } from "../controls/load-bar.tsx";
import { deviceName } from "../network/link-names.ts";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { powerTexts } from "../show/power-text.ts";
import { megabits, percent } from "../show/units.ts";
import { hostSummary } from "./host-summary.ts";
import { useTopology } from "./topology-data.ts";

export function DevicePanel({ name, close }: { readonly name: string; readonly close: () => void }) {
  const { index, hosts, links, past } = useTopology();
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    const before = document.activeElement;
    heading.current?.focus();
    return () => {
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  }, [name]);
  const device = index.device(name);
  const host = hosts.get(name);
  const summary = host === undefined ? undefined : hostSummary(host);
  const own = [...links.values()].filter(({ a, b }) => a === name || b === name);
  return (
    <aside
      className="tl-about"
      aria-label={`Details of ${name}`}
      onKeyDown={(event) => {
        if (event.key === "Escape") close();
      }}
    >
      <header>
        <h2 ref={heading} tabIndex={-1}>
          {deviceName(name)}
        </h2>
        <Button variant="plain" size="sm" aria-label="Close" icon={<TimesIcon />} onClick={close} />
      </header>
      <p className="tl-subtle">
        {device?.kind ?? "unknown device"}
        {device?.site === undefined ? "" : ` in ${device.site}`}
        {summary === undefined ? "" : `, ${summary.state}`}
      </p>
      {past !== undefined && <p className="tl-subtle">Host and VM details show the current state.</p>}
      {summary !== undefined && (
        <>
          <dl>
            <dt>CPU</dt>
            <dd>
              <LoadBar name={`CPU of ${name}`} ratio={summary.cpuRatio} />
            </dd>
            <dt>Memory</dt>
            <dd>
              <LoadBar name={`Memory of ${name}`} ratio={summary.memoryRatio} />
            </dd>
          </dl>
          <p className="tl-about__ways">
            <ScreenLink to={`/hosts/${encodeURIComponent(name)}`}>Host details</ScreenLink>
            <ScreenLink to={`/hosts/${encodeURIComponent(name)}/maintenance`}>Maintenance</ScreenLink>
          </p>
        </>
      )}
      {device !== undefined && device.ports.length > 0 && (
        <p className="tl-about__ways">
          <ScreenLink to={`/switches/${encodeURIComponent(name)}`}>Ports and VLANs</ScreenLink>
        </p>
      )}
      <h3>Links</h3>
      {own.length === 0 && <p className="tl-subtle">No links described</p>}
      <ul>
        {own.map(({ id, a, b, aToB, bToA, capacityBps }) => {
          const [out, into] = a === name ? [aToB, bToA] : [bToA, aToB];
          return (
            <li key={id}>
              <span>{deviceName(a === name ? b : a)}</span>
              <span
                className="tl-number"
                title={`${megabits(out.bps)} out, ${megabits(into.bps)} in, of ${megabits(capacityBps)}`}
              >
                out {percent(out.ratio)}, in {percent(into.ratio)}
              </span>
            </li>
          );
        })}
      </ul>
      {host !== undefined && <HostVms host={host.name} />}
    </aside>
  );
}

function HostVms({ host }: { readonly host: HostName }) {
  const { data } = useAnswer("vms.list", { query: { host, limit: 200 } });
  return (
    <>
      <h3>VMs {data === undefined ? "" : data.total}</h3>
      <ul>
        {data?.items.map((vm) => (
          <li key={vm.id}>
            <ScreenLink to={`/vms/${vm.id}`}>{vm.name}</ScreenLink>
            <span className="tl-about__ways">
              <span className="tl-subtle">
                {vm.power === "running" ? `CPU ${percent(vm.cpuUsedRatio)}` : powerTexts[vm.power]}
              </span>
              <ScreenLink to={`/migrate?${new URLSearchParams({ vm: vm.name }).toString()}`}>Migrate</ScreenLink>
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}
