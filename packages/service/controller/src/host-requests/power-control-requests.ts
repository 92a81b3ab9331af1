/** Adds, tests and removes the power controls of added hosts. They are stored with the host, their passwords apart. */
import { parseHost } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type {
  Certificate,
  CheckResult,
  HostName,
  HostPowerControls,
  InventoryHost,
  PowerAccess,
  PowerMethod,
} from "@trunkline/model";
import type { PowerCredentials, Store, World } from "@trunkline/ports";
import type { HostController } from "../hosts/host-controller.ts";
import { hostWithSameController } from "../hosts/shared-controller.ts";
import type { NewPowerControl, PowerControlPlane } from "../plane/setup-plane.ts";
import type { StandbyController } from "../power/standby-controller.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { setupOf } from "./device-logins.ts";
import { notAwake, throwIfRefused } from "@trunkline/scheduler";

export interface PowerControlOptions {
  readonly world: World;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly hosts: HostController;
  readonly standby: StandbyController;
}

export class PowerControlRequests implements PowerControlPlane {
  readonly #options: PowerControlOptions;

  constructor(options: PowerControlOptions) {
    this.#options = options;
  }

  list(): readonly HostPowerControls[] {
    const { world } = this.#options;
    return world.inventory.hosts.map(({ name, power = [] }) => ({
      host: name,
      isDeclared: world.declared.has(name),
      controls: world.power(name).map(({ method }, at) => ({ method, address: addressOf(power[at]) })),
    }));
  }

  async certificate(url: string, signal: AbortSignal): Promise<Certificate> {
    return await setupOf(this.#options.world).power.certificate(url, signal);
  }

  async add(
    host: HostName,
    control: NewPowerControl,
    signal: AbortSignal,
    isNew = false,
  ): Promise<readonly CheckResult[]> {
    const { access, credentials } = partsOf(host, control);
    this.#with(host, access, isNew);
    const { power } = setupOf(this.#options.world);
    const checks = await power.check({ host, hostUuid: this.#uuidOfRunning(host), access, credentials }, signal);
    // No test proves Wake-on-LAN while the host is on. A management controller must answer.
    const failed = checks.find(
      ({ severity }) => severity === "block" || (severity === "unknown" && credentials !== undefined),
    );
    if (failed !== undefined)
      throw new TrunklineError("power.failed", failed.message, {
        hint:
          credentials === undefined
            ? failed.fix
            : failed.rule === "power-identity"
              ? `Nothing was saved. Print the right address on ${host} with: ipmitool lan print`
              : "Nothing was saved. Check the address, the login and the rights of the user on the management controller.",
      });
    await this.#options.hosts.inTurn(async () => {
      const changed = this.#with(host, access, isNew);
      if (credentials !== undefined) power.setAccount(accountOf(host, access.method), credentials);
      await this.#save(changed);
    });
    return checks;
  }

  async test(host: HostName, signal: AbortSignal): Promise<readonly CheckResult[]> {
    const controls = this.#options.world.power(host);
    const hostUuid = this.#uuidOfRunning(host);
    return (await Promise.all(controls.map(async (control) => await control.check(signal, hostUuid)))).flat();
  }

  async remove(host: HostName, method: PowerMethod): Promise<void> {
    await this.#options.hosts.inTurn(async () => {
      const { power = [], ...rest } = this.#changeable(host);
      const others = power.filter((access) => access.method !== method);
      if (others.length === power.length)
        throw new TrunklineError("power.no-way", `${host} has no power control of the method ${method}`);
      await this.#save(others.length === 0 ? rest : { ...rest, power: others });
      this.#options.world.setup?.power.removeAccount(accountOf(host, method));
    });
  }

  /** Deletes the passwords of a host that was removed. */
  forget(host: HostName): void {
    for (const method of ["ipmi", "redfish"] as const)
      this.#options.world.setup?.power.removeAccount(accountOf(host, method));
  }

  #with(host: HostName, access: PowerAccess, isNew: boolean): InventoryHost {
    const known = this.#changeable(host);
    const others = (known.power ?? []).filter(({ method }) => method !== access.method);
    if (isNew && others.length < (known.power ?? []).length)
      throw new TrunklineError("power.failed", `${host} already has a power control of the method ${access.method}`, {
        hint: "Nothing was saved. Remove the existing control first.",
      });
    // Controls are tried in their order, and only management controllers report whether an order worked.
    const power = access.method === "wake-on-lan" ? [...others, access] : [access, ...others];
    const changed = parseHost({ ...known, power });
    const hosts = this.#options.world.inventory.hosts.map((each) => (each.name === host ? changed : each));
    const other = hostWithSameController(hosts, host, access.method);
    if (other === undefined) return changed;
    throw new TrunklineError("power.failed", `this management controller is already the power control of ${other}`, {
      hint: `Print the address on ${host} with: ipmitool lan print`,
    });
  }

  #changeable(host: HostName): InventoryHost {
    const { hosts, standby } = this.#options;
    const known = hosts.added(
      host,
      "Set its power controls in that file (trunkline help power-control), and restart the controller.",
    );
    const phase = standby.phaseOf(host);
    if (phase !== "awake") throwIfRefused(notAwake(host, phase));
    return known;
  }

  /** Tests compare the reported power state with a host that is known to be on. */
  #uuidOfRunning(host: HostName): string | undefined {
    const { reach, figures } = this.#options.hosts.observationOf(host);
    if (reach.kind === "up") return figures?.hostUuid;
    throw new TrunklineError("host.unreachable", `${host} is unreachable, so its power control cannot be tested`);
  }

  /** Also clears the test results of the previous power controls, including the wake-up test. */
  async #save(host: InventoryHost): Promise<void> {
    const { world, store, intents } = this.#options;
    await intents.powerTrusts.remove(host.name);
    const standby = intents.standbys.get(host.name);
    if (standby !== undefined) await intents.standbys.put({ ...standby, lastExit: null });
    await store.intents.putHost(host);
    await world.attach(host);
  }
}

const accountOf = (host: HostName, method: PowerMethod): string => `${method} of ${host}`;

function partsOf(
  host: HostName,
  control: NewPowerControl,
): { readonly access: PowerAccess; readonly credentials: PowerCredentials | undefined } {
  if (control.method === "wake-on-lan") return { access: control, credentials: undefined };
  const { user, password, ...place } = control;
  return { access: { ...place, account: accountOf(host, control.method) }, credentials: { user, password } };
}

function addressOf(access: PowerAccess | undefined): string | null {
  if (access?.method === "ipmi") return access.address;
  if (access?.method === "redfish") return access.url;
  return access?.method === "wake-on-lan" ? access.mac : null;
}
