/**
 * Schema of the configuration file, with limits, default and description of each field. Types, messages,
 * docs/config.schema.json and the table in docs/reference/configuration.md are generated from this schema.
 *
 * The limits prevent outages caused by typing errors. The defaults suit clusters of a few dozen hosts.
 */
import { z } from "zod";
import { failoverAutomations, skippableSteps } from "@trunkline/model";
import { parseHours } from "@trunkline/scheduler";
import { sharedLimits } from "@trunkline/ports";
import { alarmConfig } from "./alarm-config.ts";
import { nearestName } from "./nearest-name.ts";
import { capacityOfEntry } from "@trunkline/fabric";

const text = z.string().min(1).max(1_024);
const values = (role: string, usual: readonly string[]) =>
  z
    .array(text)
    .max(100)
    .default([...usual])
    .describe(`Values of \`roleClaim\` for ${role}; \`*\`: everybody.`);

const providerConfig = z
  .strictObject({
    issuer: z
      .url({ protocol: /^https?$/, normalize: false })
      .max(1_024)
      .describe("Address of the provider, such as `https://id.example.org/realms/main`."),
    clientId: text.describe("Client ID at the provider."),
    clientSecretFile: text.optional().describe("File with the client's secret."),
    name: z.string().min(1).max(64).default("single sign-on").describe("Label of the login button."),
    scopes: text.default("openid profile").describe("Requested scopes."),
    nameClaim: text.default("preferred_username").describe("Claim with the user's name."),
    roleClaim: text
      .default("groups")
      .describe("Claim with the role, a text or a list. Nested claims: `realm_access.roles`."),
    admins: values("admins", ["admin"]),
    operators: values("operators", ["operator"]),
    viewers: values("viewers", ["viewer"]),
  })
  .optional()
  .describe("Log in with an OpenID provider as well.");

const loginConfig = z
  .strictObject({
    hours: z.int().min(1).max(720).default(12).describe("Hours until a browser must log in again."),
    oidc: providerConfig,
  })
  .prefault({})
  .describe("Logins of people.");

const limits = {
  /** Interval between checks of how many hosts are needed. */
  powerIntervalMs: 60_000,
} as const;

export type ServiceConfig = Settled<z.output<typeof configSchema>>;

type Settled<T> = T extends object ? { readonly [K in keyof T]: Settled<T[K]> } : T;

const path = z.string().min(1).max(4096);
const ratio = (minimum: number, maximum: number, usual: number, meaning: string) =>
  z.number().min(minimum).max(maximum).default(usual).describe(meaning);
const whole = (minimum: number, maximum: number, usual: number, meaning: string) =>
  z.int().min(minimum).max(maximum).default(usual).describe(meaning);

export const configSchema = z
  .strictObject({
    listen: z
      .strictObject({
        host: z
          .string()
          .min(1)
          .max(253)
          .default("127.0.0.1")
          .describe("Address to listen at. Needs `tls`, except for loopback."),
        port: whole(0, 65_535, 8440, "TCP port. 0: any free one."),
        tls: z
          .strictObject({
            certFile: path.describe("PEM file with certificate and intermediates."),
            keyFile: path.describe("PEM file with the key."),
          })
          .optional()
          .describe("Serve HTTPS. Paths are relative to the configuration file."),
      })
      .prefault({})
      .describe("Where the service is reached."),
    stateFolder: path
      .optional()
      .describe(
        "Folder of the store; `--state` overrides it. Default: `TRUNKLINE_STATE`, `$XDG_STATE_HOME/trunkline` or `~/.local/state/trunkline`.",
      ),
    store: z
      .strictObject({
        url: path.describe(
          "PostgreSQL database that controllers share, such as `postgres://trunkline@db.example.org/trunkline`.",
        ),
        passwordFile: path.optional().describe("File with the password. Default: `PGPASSWORD` or `~/.pgpass`."),
        caFile: path.optional().describe("PEM file of the authority that signed the server's certificate."),
        certFile: path.optional().describe("PEM file with a client certificate; needs `keyFile`."),
        keyFile: path.optional().describe("PEM file with its key."),
      })
      .optional()
      .describe("Keep the store in a database that several controllers share, instead of in `stateFolder`."),
    inventory: path.optional().describe("Inventory file."),
    observe: z
      .strictObject({
        intervalMs: whole(
          250,
          60_000,
          2_000,
          "The leader's poll interval of each libvirt host. Events arrive at once.",
        ),
        questionMs: whole(500, 60_000, sharedLimits.surveyMs, "Timeout for a host's answer to a poll."),
        hostsAskedAtOnce: whole(1, 1_024, sharedLimits.hostsAskedAtOnce, "Hosts polled at the same time."),
      })
      .prefault({})
      .describe("How the hosts are watched."),
    admission: z
      .strictObject({
        maxMoves: whole(1, 256, 16, "Simultaneous migrations in the cluster; hosts and links have their own budgets."),
      })
      .prefault({})
      .describe("How many migrations run side by side."),
    migration: z
      .strictObject({
        tls: z
          .enum(["on", "off", "opportunistic", "required", "certificates"])
          .default("on")
          .describe(
            "Encryption of migrations between libvirt hosts. With `on`, a host or a single migration can turn it off. With the other values, they can only be stricter.",
          ),
        connections: whole(
          0,
          32,
          0,
          "TCP connections for each migration. Several fill links above 10 Gbit/s, but before QEMU 11.0 the VM can crash if such a migration fails. 0: several only where this is safe.",
        ),
        maxDowntimeMs: whole(
          0,
          600_000,
          0,
          "Longest pause of a guest. A longer pause lets busy guests migrate with less throttling. 0: 300 ms, and more between distant hosts.",
        ),
        concurrent: whole(
          0,
          64,
          0,
          "Concurrent migrations from one host, and to one host. 0: two to eight, depending on the link, the idle processors and the load of the guests.",
        ),
      })
      .prefault({})
      .describe("Rules for every migration; trunkline help security explains the certificates."),
    balance: z
      .strictObject({
        automation: z
          .enum(["manual", "partial", "full"])
          .default("manual")
          .describe(
            "`manual`: only recommends migrations. `partial`: makes those for rules. `full` or `automatic`: makes all, on libvirt hosts. Rules can set another level for some VMs.",
          ),
        threshold: z
          .literal([1, 2, 3, 4, 5])
          .default(3)
          .describe("Threshold of automatic migrations: 1 migrates only for rules, 5 for any small gain."),
        intervalMs: whole(1_000, 3_600_000, sharedLimits.balanceIntervalMs, "Time between two plans."),
        watchMs: whole(
          1_000,
          86_400_000,
          sharedLimits.balanceWatchMs,
          "Time to observe a VM before migrating it automatically for load.",
        ),
        restMs: whole(
          1_000,
          86_400_000,
          600_000,
          "Time after a migration in which the VM does not migrate for load. For six times as long, it does not return.",
        ),
        maxMoves: whole(1, 500, sharedLimits.balanceMoves, "Maximum number of VMs that an automatic plan migrates."),
        forecastMs: whole(
          0,
          86_400_000,
          3_600_000,
          "Time ahead for which plans consider the load at the same time last week, or yesterday; 0: none.",
        ),
        shadowThreshold: z
          .literal([0, 1, 2, 3, 4, 5])
          .default(0)
          .describe("Threshold to try: the log shows the differences. 0: none."),
        hours: hours(
          "When VMs migrate automatically for load, such as `mon-fri 19:00-07:00`; empty: always. Rules apply at all times.",
        ),
        timeZone: timeZone(),
        spreadMemory: z
          .boolean()
          .default(false)
          .describe("Spread memory evenly over the hosts. Otherwise, only nearly full hosts are relieved."),
        memoryOvercommit: ratio(
          1,
          4,
          1,
          "VMs may be assigned this multiple of a libvirt host's memory, in every placement. An arriving VM must still fit into the free memory.",
        ),
        olderQemu: z
          .boolean()
          .default(false)
          .describe("Automatic migrations may lead to a host with an older QEMU, which QEMU does not support."),
      })
      .prefault({})
      .describe("How load is spread over the hosts; trunkline help balance explains the rules."),
    storage: z
      .strictObject({
        automation: z
          .enum(["manual", "automatic"])
          .default("manual")
          .describe("`automatic`: moves disks out of pools that fill up."),
        fullRatio: ratio(0.5, 0.99, 0.85, "Pools that are fuller raise an alarm, and need a balance."),
        removeOld: z
          .boolean()
          .default(false)
          .describe("Delete old images after automatic disk moves, if all hosts confirm that they are unused."),
      })
      .prefault({})
      .describe("Storage pools; trunkline help storage explains the rules."),
    network: z
      .strictObject({
        measureTraffic: z
          .boolean()
          .default(false)
          .describe(
            "Sample packet headers on the hosts, to find the peers and gateways of VMs. Needs tcpdump, and root or sudo.",
          ),
        testIntervalMs: whole(
          0,
          86_400_000,
          180_000,
          "Time between two packet tests of all hosts and networks. 0: only for new hosts and networks, after a boot, and on request.",
        ),
        sampleIntervalMs: whole(5_000, 600_000, 60_000, "Time between the starts of two samples, each of up to 10 s."),
        sites: z
          .array(
            z
              .string()
              .max(320)
              .regex(/^[^=]+=[A-Za-z\d][\w.-]*$/, "expected a device and its site, such as `sw1=north`"),
          )
          .max(1_000)
          .default([])
          .describe("Sites of switches and hosts, such as `sw1=north`. A host is in the site of its switches."),
        capacities: z
          .array(
            z
              .string()
              .max(320)
              .refine(
                (entry) => capacityOfEntry(entry) !== undefined,
                "expected a port and at least 1M, such as `sw1/eth48=1G`",
              ),
          )
          .max(1_000)
          .default([])
          .describe("Capacities of the links at these ports, such as `sw1/eth48=1G`. Default: the speed of the port."),
      })
      .prefault({})
      .describe("Traffic, sites and links; trunkline help traffic explains them."),
    pools: z
      .strictObject({
        enforceCpu: z
          .boolean()
          .default(false)
          .describe(
            "Apply the CPU shares and limits of resource pools on the hosts. Otherwise they affect only placement.",
          ),
      })
      .prefault({})
      .describe("Resource pools; trunkline help pools explains the rules."),
    power: z
      .strictObject({
        automation: z
          .enum(["off", "manual", "automatic"])
          .default("off")
          .describe(
            "`manual`: recommends which hosts to put into standby or wake. `automatic`: does it. Unless this is `off`, hosts can have their own level.",
          ),
        lowRatio: ratio(0.05, 0.9, 0.8, "Hosts enter standby only while the awake hosts are less busy."),
        highRatio: ratio(0.1, 0.95, 0.84, "Expected load above which a host is woken."),
        sleepWindowMs: whole(0, 86_400_000, 900_000, "Demand within this time keeps hosts awake."),
        minHosts: whole(1, 10_000, 1, "Hosts that stay awake."),
        failoverHosts: whole(0, 100, 1, "Hosts that may fail, the largest first: the others can take all VMs."),
        sleepsPerDay: whole(1, 48, 4, "Maximum number of planned standby periods per host in 24 hours."),
        intervalMs: whole(1_000, 3_600_000, limits.powerIntervalMs, "Time between two plans."),
        hours: hours("When hosts may be in standby, such as `mon-fri 19:00-07:00` or `sat-sun`; empty: always."),
        timeZone: timeZone(),
        harmlessServices: z
          .array(z.union([z.string(), z.int().transform(String)]).pipe(z.string().min(1).max(255)))
          .max(1_000)
          .prefault([])
          .describe(
            "TCP ports and programs whose clients do not keep a host on, such as `8080`, `9000-9010` or `nginx`.",
          ),
        idleWatts: whole(1, 100_000, 180, "Watts of an idle host without a power meter."),
        peakWatts: whole(1, 100_000, 300, "Watts of a busy host."),
        asleepWatts: whole(0, 10_000, 8, "Watts of a host in standby."),
        wakeMs: whole(1_000, 3_600_000, 240_000, "Time to wake a host that never slept."),
      })
      .prefault({})
      .describe("Hosts that sleep while nobody needs them; trunkline help power explains the rules."),
    updates: z
      .strictObject({
        automation: z
          .enum(["manual", "automatic"])
          .default("manual")
          .describe("`automatic`: starts package updates within `hours`, and waits for a person after the first host."),
        hours: hours("When a host may leave service for its update; empty: always."),
        timeZone: timeZone(),
        installMs: whole(60_000, 86_400_000, 3_600_000, "Time for an installation."),
        bootMs: whole(
          60_000,
          7_200_000,
          900_000,
          "Time for a reboot. Then an unreachable host with a power control is turned off and on once.",
        ),
        checkMs: whole(90_000, 7_200_000, 300_000, "Time for an updated host to be as before for a minute."),
        beforeHost: hook("before"),
        afterHost: hook("after"),
      })
      .prefault({})
      .describe("Updates of the hosts' software; trunkline help host-updates explains the rules."),
    failover: z
      .strictObject({
        automation: z
          .enum(failoverAutomations)
          .default("manual")
          .describe(
            "VMs of a failed host restart elsewhere: never (`off`), after a person confirms that the host is off (`manual`), or as soon as that is proven (`automatic`).",
          ),
        firstVms: z
          .array(z.string().min(1).max(255))
          .max(1_000)
          .default([])
          .describe("VMs to start first, in this order, such as `dns*`; then the largest."),
        startAfter: z
          .array(
            z
              .string()
              .max(600)
              .regex(/\S after \S/, "expected two names with `after` between, such as `app* after db1`"),
          )
          .max(1_000)
          .default([])
          .describe("VMs that start after others, such as `app* after db1`."),
        keepAutostart: z
          .array(z.string().min(1).max(255))
          .max(1_000)
          .default([])
          .describe(
            "VMs that the controller needs, such as `dns*`. They keep libvirt's autostart, and so do not fail over.",
          ),
        monitoredVms: z
          .array(z.string().min(1).max(255))
          .max(1_000)
          .default([])
          .describe("VMs to reset when their guest hangs, such as `web*`; needs a guest agent."),
        emptyCutOffHosts: z
          .boolean()
          .default(true)
          .describe("Migrate VMs away from a host whose VM network has no link, unless most hosts have none."),
      })
      .prefault({})
      .describe("Hosts that fail; trunkline help failover explains the rules."),
    alarms: alarmConfig,
    setup: z
      .strictObject({
        skipped: z
          .array(z.enum(skippableSteps))
          .max(100)
          .default([])
          .describe("Steps that the setup guide passes over."),
      })
      .prefault({})
      .describe("The guide of trunkline status and the Overview."),
    http: z
      .strictObject({
        bodyBytes: whole(1_024, 16_777_216, 262_144, "Largest request body; bulk requests may have at least 5 MiB."),
        requestsPerMinute: whole(1, 1_000_000, 1_200, "Requests of one client."),
        loginsPerMinute: whole(1, 1_000, 10, "Login attempts from one address."),
        connections: whole(8, 65_536, 2_048, "Open connections, event streams included."),
        eventClients: whole(1, 32_768, 1_024, "Event streams; fewer than `connections`."),
        trustedProxies: z
          .array(z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]))
          .max(100)
          .default([])
          .describe("Addresses or networks of reverse proxies."),
      })
      .prefault({})
      .describe("Bounds of the HTTP interface."),
    login: loginConfig,
    metrics: z
      .strictObject({
        vms: z.boolean().default(true).describe("Export seven series for each running VM, and name VMs in problems."),
      })
      .prefault({})
      .describe("The metrics for Prometheus."),
    retention: z
      .strictObject({
        answersHours: whole(1, 720, 24, "Hours to keep answers to idempotency keys."),
        events: whole(1_000, 10_000_000, sharedLimits.storedEvents, "Events kept, about 300 bytes each."),
        taskDays: whole(
          0,
          36_500,
          0,
          "Minimum days to keep finished tasks, such as migrations with their reports; 0: for ever.",
        ),
        detailDays: whole(
          0,
          36_500,
          30,
          "Minimum days to keep the details of a migration, such as its passed checks and charts; 0: for ever.",
        ),
        auditDays: whole(0, 36_500, 0, "Days to keep the audit log; 0: for ever."),
      })
      .prefault({})
      .describe("How long history is kept."),
    log: z
      .strictObject({
        level: z
          .enum(["fatal", "error", "warn", "info", "debug", "trace"])
          .default("info")
          .describe("Lowest level to log: `fatal`, `error`, `warn`, `info`, `debug` or `trace`."),
        pretty: z.boolean().default(false).describe("Text for terminals instead of JSON."),
      })
      .prefault({})
      .describe("The log, on standard error."),
    shutdown: z
      .strictObject({
        waitForMovesMs: whole(
          0,
          3_600_000,
          60_000,
          "Time for running migrations to finish before a stop cancels copies.",
        ),
      })
      .prefault({})
      .describe("How the service stops."),
  })
  .describe("Configuration of trunkline serve");

function hours(meaning: string) {
  const one = z
    .string()
    .refine((text) => parseHours(text) !== undefined, "expected hours as `mon-fri 19:00-07:00` or `sat-sun`");
  return z.array(one).max(32).default([]).describe(meaning);
}

function timeZone() {
  return z
    .string()
    .refine((zone) => isTimeZone(zone), { error: ({ input }) => timeZoneProblem(String(input)) })
    .default("UTC")
    .describe("Time zone of `hours`.");
}

function hook(when: "before" | "after") {
  const words = z.array(z.string().min(1).max(1_024)).max(32).default([]);
  return words.describe(`Command and arguments that run ${when} each host, followed by its name.`);
}

function isTimeZone(zone: string): boolean {
  try {
    return Intl.DateTimeFormat("en", { timeZone: zone }).resolvedOptions().timeZone !== "";
  } catch {
    return false;
  }
}

function timeZoneProblem(zone: string): string {
  const nearest = nearestName(zone, Intl.supportedValuesOf("timeZone"));
  return `expected a time zone such as Europe/Vienna${nearest === undefined ? "" : `; did you mean ${nearest}?`}`;
}

export function configJsonSchema(): string {
  const { $schema, description, ...rest } = z.toJSONSchema(configSchema, { io: "input" });
  return `${JSON.stringify({ $schema, title: description, ...rest }, null, 2)}\n`;
}
