const fullLoad = {
  hosts: 1_000,
  vms: 20_000,
  visits: 7,
  /** Typed into the filter. Each key matches different VMs, so that the list changes. */
  typed: ["1234", "5678", "9191", "3737", "4242"],
  panMs: 10_000,
  eventsPerS: 200,
  eventsS: 600,
};
/** The short run has 100 hosts, because starting 1,000 simulated hosts takes most of a minute. */
const quickLoad = { ...fullLoad, hosts: 100, vms: 2_000, visits: 3, typed: ["1234"], panMs: 3_000, eventsS: 15 };

export type Load = typeof fullLoad;

/** @param wantedHosts the number of VMs per host stays the same. Shortens the typed numbers, so that a VM name contains them. */
export function loadOf(isQuick: boolean, wantedHosts?: number): Load {
  const load = isQuick ? quickLoad : fullLoad;
  const hosts = wantedHosts ?? load.hosts;
  const vms = (hosts * fullLoad.vms) / fullLoad.hosts;
  return {
    ...load,
    hosts,
    vms,
    typed: load.typed.map((number) => (Number(number) <= vms ? number : number.slice(0, String(vms).length - 1))),
  };
}
