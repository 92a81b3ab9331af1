/**
 * All errors that Trunkline shows. The command line, the JSON output and docs/reference/error-codes.md use the codes of this
 * table, which must stay stable.
 */
import type { ErrorDetails } from "./records/record.ts";

export interface ErrorEntry {
  readonly meaning: string;
  /** The next step, unless the error has a more specific hint. */
  readonly hint: string;
}

export const errorTable = {
  "usage.invalid": {
    meaning: "The command or request cannot be carried out as it is written.",
    hint: "Correct the problem in the message.",
  },
  "inventory.missing": {
    meaning: "There is no inventory, it cannot be read, or several labs are running and none was chosen.",
    hint: "Add a host with: trunkline host add HOST; use an inventory with --inventory FILE; or build a lab with: trunkline lab up",
  },
  "inventory.invalid": {
    meaning: "The inventory file is not valid.",
    hint: "Correct the lines listed above; trunkline help inventory describes every field.",
  },
  "fabric.missing": {
    meaning: "There is no fabric document, or an input file cannot be read.",
    hint: "Specify it with --file FILE, or as `fabric` in the inventory; trunkline help fabric-document has an example.",
  },
  "fabric.invalid": {
    meaning: "The fabric document is not valid, or contradicts itself.",
    hint: "Correct the problems listed above; trunkline help fabric-document describes every field.",
  },
  "fabric.import": {
    meaning: "The input is unreadable, too large, or not in the expected import format.",
    hint: "Correct the place in the message; trunkline help fabric-import lists the formats.",
  },
  "fabric.unknown": {
    meaning:
      "The name, address or VLAN matches nothing in the fabric, several endpoints, or a switch that Trunkline cannot change.",
    hint: "List them with: trunkline network show",
  },
  "plan.changed": {
    meaning: "A migration that the dry run has shown is no longer possible.",
    hint: "Repeat the dry run to see the new plan.",
  },
  "fabric.changed": {
    meaning: "The port was changed by somebody else, or the requested VLANs are unknown, so the fix was not applied.",
    hint: "Check the fabric again with: trunkline network check",
  },
  "fabric.not-applied": {
    meaning: "A change of a switch port did not take effect, or could not be rolled back.",
    hint: "Enter the printed commands on the device itself.",
  },
  "host.unknown": {
    meaning: "There is no host with that name, or the name matches several hosts.",
    hint: "List the hosts with: trunkline host list",
  },
  "host.unreachable": {
    meaning:
      "A host, a virtual switch or a probed VM did not answer, or Trunkline has no working access to it. Its state may be unknown.",
    hint: "Check that the host is on and on the network, then test its connections with: trunkline doctor",
  },
  "host.failed": {
    meaning: "An operation on the host failed or is not supported, or the controller's ssh files are unusable.",
    hint: "Remove the cause that the message names, and try again. The logs of the host may contain details.",
  },
  "host.invalid": {
    meaning: "The host's name, URI or another of its fields is not valid.",
    hint: "A libvirt URI looks like qemu+ssh://root@host/system; trunkline help inventory lists every field.",
  },
  "host.exists": {
    meaning: "A host with that name, URI or UUID already exists.",
    hint: "List the hosts with: trunkline host list",
  },
  "host.declared": {
    meaning: "The host is in the inventory file, so no command can remove it or change its power controls.",
    hint: "Edit the file and restart the controller.",
  },
  "host.busy": {
    meaning: "The host is part of unfinished migrations, disk moves or failover restarts.",
    hint: "Wait until they end, or cancel them. List them with: trunkline migration list, trunkline failover status",
  },
  "host.in-maintenance": {
    meaning: "The host is in maintenance mode and accepts no VMs.",
    hint: "Choose another host, or end maintenance with: trunkline host maintenance exit HOST",
  },
  "host.in-quarantine": {
    meaning: "The host is in quarantine, because it may fail soon, and accepts no VMs.",
    hint: "Choose another host, or end the quarantine with: trunkline host quarantine exit HOST",
  },
  "host.cuts-off": {
    meaning:
      "The last VM that migrated to the host was unreachable there, so automation avoids the host for an hour, or until this VM answers.",
    hint: "Fix the network of the host, then migrate a VM to it manually: trunkline migrate VM --to HOST",
  },
  "host.not-awake": {
    meaning: "The host is in standby, is entering standby, or has not finished waking up.",
    hint: "Wake the host with: trunkline host wake HOST",
  },
  "host.waking": {
    meaning: "The request needs a host in standby, which is now being woken.",
    hint: "Repeat the request when the host is awake. Show its state with: trunkline host list",
  },
  "power.no-way": {
    meaning: "The host lacks the requested power control, or those needed to turn it off and wake it.",
    hint: "Add a power control on the web page of an added host, or under `power` in the inventory.",
  },
  "power.needed": {
    meaning: "The host cannot enter standby now, for example because its capacity or one of its services is needed.",
    hint: "See the reasons with: trunkline standby explain HOST",
  },
  "power.unreachable": {
    meaning: "The power control of the host does not answer, so its power state is unknown.",
    hint: "Check the address, the cable and the switch port of the management controller.",
  },
  "power.refused": {
    meaning: "The login for the power control is missing, unusable or refused, or lacks permission.",
    hint: "Test the login manually. The account needs permission to control the power, such as the IPMI privilege OPERATOR.",
  },
  "power.untrusted": {
    meaning: "The certificate of the management controller is not valid or not trusted, so no login was sent.",
    hint: "Renew the certificate of the management controller, or compare its fingerprint and enter it in the inventory.",
  },
  "power.failed": {
    meaning: "The power control failed, is set up wrongly, or does not support this operation.",
    hint: "Read the message of the power control. If it does not support the operation, configure another one in the inventory.",
  },
  "switch.silent": {
    meaning: "The switch does not answer in time or refuses the ssh login, so the state of its ports is unknown.",
    hint: "Check the address, and that the SNMP access list of the switch allows this machine.",
  },
  "switch.refused": {
    meaning: "The switch rejects this community or user or hides basic data, or its stored login is unreadable.",
    hint: "Compare the login with the configuration of the switch: show snmp community, show snmp user",
  },
  "switch.unknown": {
    meaning: "There is no switch with that name.",
    hint: "List the switches with: trunkline network switch list",
  },
  "switch.exists": {
    meaning: "A switch with that name already exists.",
    hint: "List the switches with: trunkline network switch list",
  },
  "switch.faulty": {
    meaning: "The SNMP answers of the device are not valid, so its data was discarded.",
    hint: "Check whether another device has the same address. If not, update the software of the switch.",
  },
  "vm.unknown": {
    meaning: "The VM was not found where it was expected, such as on a reachable host or in a pool.",
    hint: "List the VMs with: trunkline vm list",
  },
  "vm.ambiguous": {
    meaning: "Several VMs have that name.",
    hint: "Use the UUID; trunkline vm list --verbose shows it.",
  },
  "vm.running": {
    meaning: "The VM is already running, or its guest sleeps in the memory of a host.",
    hint: "Show its host with: trunkline vm show VM",
  },
  "vm.not-running": {
    meaning: "The VM is not running.",
    hint: "Start the VM with: trunkline vm start VM",
  },
  "vm.paused": {
    meaning: "The guest is paused or has crashed, so it cannot react to the request.",
    hint: "Resume the VM first, or end it with: trunkline vm power-off VM",
  },
  "vm.in-doubt": {
    meaning:
      "The VM may still run on a host that does not answer, or has run on another host. It was not started or resumed, because this could damage its disks.",
    hint: "Repair the host; or make sure that it stays off, and remove it from the inventory file or with: trunkline host remove HOST",
  },
  "vm.no-place": {
    meaning: "The VM cannot start on the chosen host, or no host can start it at the moment.",
    hint: "The message contains the reason for each host. Free some capacity, or end maintenance of a host.",
  },
  "vm.busy": {
    meaning:
      "The VM has an unfinished migration or disk move, is being started or stopped, or was paused by a migration.",
    hint: "Wait until this ends, or cancel the migration. List the migrations with: trunkline migration list",
  },
  "vm.transient": {
    meaning: "The VM has no stored definition, so it disappears when it stops.",
    hint: "Store the definition on the host of the VM: virsh dumpxml VM | virsh define /dev/stdin; or stop the VM anyway with: trunkline vm shutdown VM --may-vanish",
  },
  "vm.runs-trunkline": {
    meaning: "Trunkline runs in this VM, so it could neither finish its work nor start the VM again.",
    hint: "Migrate the VM instead. To stop it anyway, run on its host: virsh shutdown VM",
  },
  "console.none": {
    meaning: "The VM has no console of this type.",
    hint: "Add a console with virsh edit, and restart the VM.",
  },
  "move.refused": {
    meaning: "The migration or disk move was refused, usually by a check, so nothing was changed.",
    hint: "Apply the fix of each blocking check, and run the command again.",
  },
  "move.failed": {
    meaning: "The migration or disk move failed, and its record shows the result.",
    hint: "Show the record with: trunkline migration show ID",
  },
  "move.cancelled": {
    meaning:
      "The migration was cancelled, so the VM stays on its source host. A cancelled evacuation still finishes its running migrations.",
    hint: "Run the command again when you are ready.",
  },
  "move.unsettled": {
    meaning: "The result of the migration or disk move is unknown until its hosts are checked or a person decides.",
    hint: "If a host does not answer, restart its libvirtd. Then repeat the command to finish the migration.",
  },
  "move.unknown": {
    meaning: "No migration or disk move has that ID, or several IDs begin with it.",
    hint: "List the migrations with: trunkline migration list",
  },
  "move.deadline": {
    meaning: "The copy missed its deadline, so the migration or disk move was cancelled and the VM stays where it was.",
    hint: "Use a longer --deadline, a higher --rate or, for a migration, a longer --max-downtime; --dry-run predicts the duration.",
  },
  "move.endless": {
    meaning:
      "The migration was cancelled, because the guest changes its memory faster than it is copied. The VM still runs on its source host.",
    hint: "Use --mode auto, which slows the guest down, or a higher --rate; or migrate the VM when it is less busy.",
  },
  "move.storage-lost": {
    meaning:
      "The migration was cancelled, because the target could no longer read the VM's disks. The VM still runs on its source host.",
    hint: "Check the storage network and the mounts of the target.",
  },
  "move.network-lost": {
    meaning:
      "The migration was cancelled, because a network of the VM no longer reached the target, or its test did not end in time. The VM still runs on its source host.",
    hint: "Find the fault with: trunkline network check",
  },
  "move.stalled": {
    meaning:
      "The migration was cancelled, because no data was copied for two minutes. The VM still runs on its source host.",
    hint: "Check the migration network between the hosts, and the QEMU log of the target in /var/log/libvirt/qemu.",
  },
  "move.pause-limit": {
    meaning:
      "The guest was paused for its switch-over, which made no progress for 3 s. The guard on the source cancelled the migration and resumed the guest.",
    hint: "Check the target and the migration network. A --max-downtime above 3 s also raises this limit.",
  },
  "move.too-late": {
    meaning: "The migration or disk move has ended, or has gone too far to be cancelled or changed.",
    hint: "Wait until it ends, then move the VM or the disk back.",
  },
  "move.not-waiting": {
    meaning: "The migration or disk move has already started or ended, so it is no longer in the queue.",
    hint: "Show the migration with: trunkline migration show ID",
  },
  "disk.unknown": {
    meaning: "The VM has no disk of that name, or gets the disk only at its next start.",
    hint: "Show its disks with: trunkline vm show VM",
  },
  "disk.no-place": {
    meaning: "The host has no such storage pool or block device, or the disk cannot move into it.",
    hint: "List the storage pools on the host with: virsh pool-list --details",
  },
  "leftover.unknown": {
    meaning: "There is no leftover file with that ID.",
    hint: "List the files with: trunkline disk leftovers",
  },
  "leftover.needed": {
    meaning: "The file was not deleted, because something may still need it or Trunkline cannot delete it now.",
    hint: "Remove the reasons in the message, and try again.",
  },
  "storage.unknown": {
    meaning: "The host has no active storage pool with that name.",
    hint: "List the storage pools with: trunkline storage list",
  },
  "alarm.unknown": {
    meaning: "There is no active alarm with that ID.",
    hint: "List the alarms with: trunkline alarm list --json",
  },
  "alarm.not-sent": {
    meaning: "A server refused an alarm. Unless it was a test, Trunkline sends it again at the next check.",
    hint: "Check `alarms` in the configuration file, then send a test with: trunkline alarm test",
  },
  "maintenance.blocked": {
    meaning: "No host entered maintenance, because some VMs of these hosts cannot leave.",
    hint: "See the whole plan with --dry-run. Choose fewer hosts, or start anyway with --allow-blocked (`allowBlocked` in the API).",
  },
  "batch.refused": {
    meaning: "The batch was not started, usually because some of its VMs cannot migrate to their target.",
    hint: "Fix the problem of each VM, or leave the VM out; trunkline batch run --dry-run shows the whole plan.",
  },
  "batch.unknown": {
    meaning: "There is no batch with that ID.",
    hint: "List the batches with: trunkline batch list",
  },
  "batch.over": {
    meaning: "The batch has ended, so it cannot be cancelled.",
    hint: "Show the batch with: trunkline batch show ID",
  },
  "update.refused": {
    meaning: "The host cannot be updated now, or cannot be taken out of its update.",
    hint: "See what blocks the update with: trunkline host update run --dry-run",
  },
  "update.running": {
    meaning: "Another update run is open. Only one can be open at a time.",
    hint: "Show the run with: trunkline host update show",
  },
  "update.unknown": {
    meaning: "There is no update run with that ID.",
    hint: "List the runs with: trunkline host update list",
  },
  "update.over": {
    meaning: "The update run has ended, or a newer one exists.",
    hint: "Start a new run with: trunkline host update run",
  },
  "bulk.unknown": {
    meaning: "There is no task on several VMs with that ID.",
    hint: "List the tasks with: trunkline bulk list",
  },
  "bulk.over": {
    meaning: "The task has ended, so it cannot be cancelled.",
    hint: "Show the task with: trunkline bulk show ID",
  },
  "task.unknown": {
    meaning: "There is no task with that ID.",
    hint: "List the tasks with: trunkline task list --verbose",
  },
  "task.over": {
    meaning: "The task has ended, so it cannot be cancelled.",
    hint: "Show the task with: trunkline task show ID",
  },
  "task.not-cancellable": {
    meaning: "The task cannot be cancelled safely now, or is part of another task. Nothing was changed.",
    hint: "Wait for its end with: trunkline task wait ID",
  },
  "rule.unknown": {
    meaning: "There is no rule with that name.",
    hint: "List the rules with: trunkline rule list",
  },
  "rule.exists": {
    meaning: "A rule with that name already exists.",
    hint: "Choose another name, or remove the existing rule with: trunkline rule remove NAME",
  },
  "rule.invalid": {
    meaning: "The rule has too few VMs or unsuitable hosts or fault domains, or there are too many rules.",
    hint: "trunkline help rules has an example of each type.",
  },
  "pool.exists": {
    meaning: "A resource pool with that name already exists.",
    hint: "Choose another name, or edit the existing pool.",
  },
  "pool.unknown": {
    meaning: "There is no resource pool with that name.",
    hint: "List the pools with: trunkline pool list",
  },
  "pool.invalid": {
    meaning:
      "The limit of a pool or VM is below its reservation, the pool is inside itself or still contains other pools, or there are too many pools.",
    hint: "trunkline help pools explains pools.",
  },
  "pool.not-admitted": {
    meaning: "The reservations would exceed the available resources. Nothing was changed.",
    hint: "Reserve less, or see the reservations with: trunkline pool list",
  },
  "story.unknown": {
    meaning: "This controller has no such story.",
    hint: "List the stories with: trunkline demo --help",
  },
  "story.playing": { meaning: "The demo plays one story at a time.", hint: "Wait until the story has ended." },
  "scenario.unknown": {
    meaning: "There is no scenario with that name.",
    hint: "GET /api/v1/scenarios lists the scenarios. The command accepts any folder with a cluster.yaml.",
  },
  "queue.full": {
    meaning: "The queue of migrations is full.",
    hint: "Wait until some migrations have ended, or cancel some. List them with: trunkline migration list",
  },
  "request.invalid": {
    meaning: "The request is not valid.",
    hint: "Correct the values that the message names.",
  },
  "request.unknown-path": {
    meaning: "The API has no operation with this path and method.",
    hint: "/api/v1/openapi.json lists every operation.",
  },
  "request.too-large": {
    meaning: "The request, or the list to export, is too large.",
    hint: "Send smaller requests.",
  },
  "request.too-many": {
    meaning: "Too many requests came from this client, or too many of this kind are open.",
    hint: "Try again later. If the answer has a Retry-After header, wait for that time.",
  },
  "request.key-reused": {
    meaning: "The idempotency key was used for another request.",
    hint: "Use a new key for each new request. Reuse a key only to repeat the same request.",
  },
  "request.in-doubt": {
    meaning: "A request with that key is still running, or its result is unknown.",
    hint: "If the request is still running, repeat it later with the same key. Otherwise check whether it took effect, for example with trunkline migration list. Then use a new key.",
  },
  "auth.missing": {
    meaning: "The request has no login, or the token file cannot be read.",
    hint: "Send an Authorization header with a bearer token, or log in.",
  },
  "auth.invalid": {
    meaning: "The token, password or login is wrong, revoked or expired, or could not be verified.",
    hint: "Log in again, or ask an admin for a new token: trunkline token add NAME",
  },
  "auth.forbidden": {
    meaning: "Your role, your account or the scopes of your token do not allow this.",
    hint: "Ask an admin for a role that does.",
  },
  "auth.cross-site": {
    meaning: "A login, or a request with a session cookie, did not come from a page of this service.",
    hint: "Use the web pages of this service, or a token.",
  },
  "login.no-provider": {
    meaning: "No OpenID provider is configured.",
    hint: "Log in with a username and password; trunkline help configuration describes the setting login.oidc.",
  },
  "login.provider-failed": {
    meaning: "The OpenID provider did not answer or reported an error, or its settings are wrong.",
    hint: "Try again, or log in with a username and password. The log of the controller contains the cause.",
  },
  "account.unknown": {
    meaning: "There is no user, token or power account with that name.",
    hint: "List them with: trunkline user list, trunkline token list",
  },
  "account.exists": {
    meaning: "A user or token with that name already exists.",
    hint: "Choose another name, or remove the existing one first.",
  },
  "service.unavailable": {
    meaning: "The service is starting or stopping, has no reachable leader, or did not finish the request in time.",
    hint: "Try again in a moment.",
  },
  "service.unreachable": {
    meaning: "No controller is running, or the controller does not answer as expected.",
    hint: "Check the address, and that trunkline serve is running.",
  },
  "service.timeout": {
    meaning: "The controller did not answer in time. The request may still take effect.",
    hint: "Check whether the request took effect before you repeat it.",
  },
  "host.managed": {
    meaning: "Proxmox VE or vCenter manages the host, VM or rule, so Trunkline refuses this action.",
    hint: "Use the manager. trunkline help managers lists what Trunkline does in its cluster.",
  },
  "manager.unknown": {
    meaning: "No manager has this name.",
    hint: "List the managers with: trunkline manager list",
  },
  "manager.exists": {
    meaning: "The cluster was already added, or the name of the manager or of one of its hosts is in use.",
    hint: "List the managers with: trunkline manager list",
  },
  "manager.busy": {
    meaning: "The manager's cluster has queued, running or unsettled migrations.",
    hint: "Wait until they end, or cancel them. List them with: trunkline migration list",
  },
  "manager.read-only": {
    meaning: "Trunkline may read the manager's cluster, but may not migrate its VMs.",
    hint: "Check the migration with --dry-run. To allow migrations on Proxmox VE, repeat trunkline manager add with --allow migrate.",
  },
  "manager.unreachable": {
    meaning: "Proxmox VE or vCenter does not answer. Its data is old, which says nothing about its hosts.",
    hint: "Check the address and the network, then test the connection with: trunkline manager test NAME",
  },
  "manager.unrecognised": {
    meaning: "The server is neither Proxmox VE nor vCenter.",
    hint: "Use the address of the web interface, such as https://pve1:8006 or https://vcenter.",
  },
  "manager.untrusted": {
    meaning: "The manager's certificate is not valid, not trusted or not the pinned one, so no secret was sent.",
    hint: "Compare the fingerprint with the one that the manager shows. If it is right, add the manager again with --fingerprint.",
  },
  "manager.login": {
    meaning:
      "The manager refuses the token or the password or asks for a second factor, or the stored secret cannot be decrypted.",
    hint: "Check that the login exists and has not expired, then add the manager again with the right secret.",
  },
  "manager.rights": {
    meaning:
      "The login lacks a right that Trunkline needs to read the whole cluster or to migrate its VMs, or --allow migrate was used with vCenter.",
    hint: "Give the login the role PVEAuditor on / in Proxmox VE, or Read-only on the root of vCenter, with propagation. Migrations on Proxmox VE also need a role with VM.Migrate on /.",
  },
  "manager.failed": {
    meaning: "The manager reported an error, a migration in its cluster failed, or its answer cannot be read.",
    hint: "Read the manager's message. For a bug report, save its answers with: trunkline manager record",
  },
  "setting.invalid": {
    meaning: "The value is not valid for this setting. Nothing was changed.",
    hint: "List the settings with: trunkline setting list",
  },
  "setting.fixed": {
    meaning: "The setting is in the configuration file, is read only when the controller starts, or does not exist.",
    hint: "Change it in the configuration file, and restart the controller.",
  },
  "config.invalid": {
    meaning: "The configuration is not valid, or a file, folder or database that it needs cannot be used.",
    hint: "Correct the lines named above; trunkline help configuration lists every field.",
  },
  "failover.off": {
    meaning: "Failover is off, so VMs of a failed host are not restarted on other hosts.",
    hint: "To restart VMs after you confirm that their host is off: trunkline setting set failover.automation manual",
  },
  "failover.alive": {
    meaning: "The host may still be running, so its VMs could run twice.",
    hint: "To migrate all VMs away from a running host: trunkline host maintenance enter HOST",
  },
  "drill.refused": {
    meaning: "The drill has not begun, because another one runs, or fewer than two real libvirt hosts can take part.",
    hint: "See the hosts and their states with: trunkline host list",
  },
  "drill.unknown": {
    meaning: "No drill has run since the controller started.",
    hint: "Start one with: trunkline drill",
  },
  "drill.damaged": {
    meaning: "The memory of the drill's VM has changed in a migration.",
    hint: "Migrate no VMs between these hosts. Test their memory, and install the updates of QEMU and the kernel.",
  },
  "lease.refused": {
    meaning: "The host's lease on shared storage could not be configured, verified or removed.",
    hint: "See what would change, and what prevents it, with: trunkline failover prepare HOST --dry-run",
  },
  "snapshot.invalid": {
    meaning: "The file is unreadable, is not a snapshot of a cluster, or was written by an incompatible version.",
    hint: "Create a snapshot with: trunkline snapshot save FILE",
  },
  "plan.import": {
    meaning: "The file is not a list of VMs or hosts that Trunkline can read, or a value in it is not clear.",
    hint: "Correct the place in the message; trunkline help plan-files lists the formats.",
  },
  "listen.refused": {
    meaning: "The service cannot listen on that address.",
    hint: "Choose a free port with --port; addresses other than loopback need TLS in the configuration.",
  },
  "store.locked": {
    meaning: "Another Trunkline process uses this store.",
    hint: "Wait until that process ends, or cancel its migration. List the migrations with: trunkline migration list",
  },
  "store.foreign": {
    meaning:
      "The store or another state file is damaged, belongs to another program, or is from an incompatible version.",
    hint: "Use the version of Trunkline that wrote the file, or choose another state folder with --state.",
  },
  "store.failed": {
    meaning:
      "The store, a backup or another file could not be read or written, or this controller is no longer the leader.",
    hint: "Check the free space and the permissions of the state folder.",
  },
  "lab.failed": {
    meaning: "The lab is not in the state that the demonstration needs.",
    hint: "Remove the lab with trunkline lab down, and run the demonstration again.",
  },
  "internal.defect": {
    meaning: "Internal error in Trunkline. The operation may still have taken effect.",
    hint: "Please report this error with its message and the record of the migration.",
  },
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof errorTable;

export interface ErrorOptions {
  readonly hint?: string;
  readonly details?: ErrorDetails;
  readonly cause?: unknown;
}

export class TrunklineError extends Error {
  override readonly name = "TrunklineError";
  readonly code: ErrorCode;
  readonly hint: string;
  readonly details: ErrorDetails;

  constructor(code: ErrorCode, message: string, options: ErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.hint = options.hint ?? errorTable[code].hint;
    this.details = options.details ?? {};
  }

  toJSON(): { code: ErrorCode; message: string; hint: string; details: ErrorDetails } {
    return { code: this.code, message: this.message, hint: this.hint, details: this.details };
  }
}

/** An error of Trunkline's own code while it read a fact. Only the work that needs this fact fails. */
export class ReadingDefect extends TrunklineError {
  constructor(cause: Error) {
    super("internal.defect", `a fact could not be read because of an internal error: ${cause.message}`, { cause });
  }
}

export const hintOf = (error: unknown): string | undefined =>
  error instanceof TrunklineError ? error.hint : undefined;

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
