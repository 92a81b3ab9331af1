/** Finds what starts VMs at a host's boot besides their autostart flag. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { isOlder } from "@trunkline/model";
import type { VmStarter } from "@trunkline/model";
import { askShell, errorOutputOf, inSystemPath, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { readProtected } from "../../shell/privileges.ts";
import { sectionsOf } from "../../shell/sections.ts";

type Starters = Known<readonly VmStarter[]>;

/**
 * A starter that is found is reported even if the other one is unknown.
 * @param root folder that stands for the host's root folder.
 */
export async function vmStartersOf(shell: HostShell, signal: AbortSignal, root = ""): Promise<Starters> {
  const read = async (script: string, judge: (stdout: string) => Starters): Promise<Starters> =>
    await unknownOnError(async () => {
      const answer = await readProtected(shell, ["sh", "-c", script, "vm-starters", root], signal);
      return answer.status === 0 ? judge(answer.stdout) : unknown(errorOutputOf(answer));
    });
  const guests = await read(guestsScript, guestsIn);
  const configured = await read(qemuConfigScript, autoRestoreIn);
  const restore = !configured.known && (await lacksAutoShutdown(shell, signal)) ? known([]) : configured;
  const found = [guests, restore].flatMap((one) => (one.known ? one.value : []));
  return found.length > 0 ? known(found) : guests.known ? restore : guests;
}

/**
 * Prints nothing if libvirt-guests is not in use. Otherwise prints the settings of its script and of each configuration
 * file. Without systemd, the lock file shows a started service, and the list of guests one that was stopped.
 */
const guestsScript = [
  "root=$1; used=;",
  'if [ -d "$root/run/systemd/system" ]; then',
  "state=$(systemctl show libvirt-guests.service -p UnitFileState -p ActiveState) || exit 1;",
  'echo "$state" | grep -Eq "=(enabled|active|activating|deactivating|reloading)" && used=service;',
  'else for sign in "$root"/var/lock/libvirt-guests "$root"/var/lock/subsys/libvirt-guests',
  '"$root"/var/lib/libvirt/libvirt-guests; do [ -e "$sign" ] && used=by-hand; done;',
  'for link in "$root"/etc/rc?.d/S*libvirt-guests "$root"/etc/runlevels/*/libvirt-guests;',
  'do [ -e "$link" ] && used=service; done; fi;',
  '[ -n "$used" ] || exit 0;',
  'show() { [ -e "$root$2" ] || return 0; echo "== $1";',
  'grep -E "ON_BOOT=|^initconfdir=|sysconfdir.*/libvirt-guests" "$root$2"; [ $? -le 1 ] || exit 1; };',
  'echo "== used"; echo "$used";',
  "for folder in lib/libvirt lib64/libvirt libexec libexec/libvirt; do show script /usr/$folder/libvirt-guests.sh; done;",
  "show default /etc/default/libvirt-guests; show sysconfig /etc/sysconfig/libvirt-guests;",
  "show conf_d /etc/conf.d/libvirt-guests",
].join(" ");

/** libvirt's default is `start`, but Debian and Ubuntu change the script. A configuration file overrides the default. */
function guestsIn(stdout: string): Starters {
  const sections = sectionsOf(stdout);
  if (!sections.has("used")) return known([]);
  const isByHand = sections.get("used")?.includes("by-hand") === true;
  const script = sections.get("script") ?? [];
  const [, folder] = /(?:^initconfdir="?\/etc|sysconfdir"?)\/([\w.]+)/m.exec(script.join("\n")) ?? [];
  if (folder === undefined) return unknown("libvirt-guests is in use, but its script was not found");
  const file = `/etc/${folder}/libvirt-guests`;
  const lines = [...script, ...(sections.get(folder.replace(".", "_")) ?? [])];
  const last = lines.findLast((line) => /^[^#]*\bON_BOOT=/.test(line)) ?? "";
  const [, , onBoot] = /^\s*(?:export\s+)?ON_BOOT=(["']?)(\w*)\1\s*;?(?:\s+#.*|\s*)$/.exec(last) ?? [];
  if (onBoot === undefined) return unknown(`ON_BOOT in ${file} is not a plain value`);
  const fix = `Set ON_BOOT=ignore and ON_SHUTDOWN=shutdown in ${file}`;
  return known(onBoot === "start" ? [{ name: "libvirt-guests", fix, ...(isByHand && { isByHand }) }] : []);
}

const qemuConfig = "/etc/libvirt/qemu.conf";

/** A folder that the user may not enter hides the file. grep then fails with the reason. */
const qemuConfigScript = [
  `file=$1${qemuConfig}; folder=$(dirname "$file");`,
  'if [ ! -e "$folder" ] || { [ -x "$folder" ] && [ ! -e "$file" ]; }; then exit 0; fi;',
  'grep "^[[:space:]]*auto_shutdown_" "$file"; [ $? -le 1 ]',
].join(" ");

/**
 * `auto_shutdown_restore` is on by default, but applies only to VMs that the daemon itself has stopped at the shutdown of
 * the host. The system daemon does so only if one of the three actions has a scope other than the default, "none".
 */
function autoRestoreIn(settings: string): Starters {
  const stopsVms = /^\s*auto_shutdown_(?:try_save|try_shutdown|poweroff)\s*=\s*["'](?!none["'])/m.test(settings);
  const isOff = /^\s*auto_shutdown_restore\s*=\s*0\b/m.test(settings);
  const fix = `Set auto_shutdown_restore = 0 in ${qemuConfig}, and restart libvirtd or virtqemud`;
  return known(stopsVms && !isOff ? [{ name: "auto_shutdown_restore", fix }] : []);
}

const firstWithAutoShutdown = { major: 11, minor: 1, patch: 0 };

/** Only root may read qemu.conf, but everybody may ask the daemon for its release. */
async function lacksAutoShutdown(shell: HostShell, signal: AbortSignal): Promise<boolean> {
  const command = inSystemPath(["sh", "-c", "virtqemud --version || libvirtd --version"]);
  const isOld = await askShell(shell, command, signal, ({ stdout }) => {
    const [, major, minor = 0, patch = 0] = /\(libvirt\) (\d+)\.(\d+)\.(\d+)/.exec(stdout)?.map(Number) ?? [];
    return major === undefined ? undefined : isOlder({ major, minor, patch }, firstWithAutoShutdown);
  });
  return isOld.known && isOld.value;
}
