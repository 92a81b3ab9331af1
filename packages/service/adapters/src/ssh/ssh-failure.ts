/**
 * Converts ssh's error output into a message and a hint. The patterns match OpenSSH (sshconnect.c, sshconnect2.c,
 * ssh.c).
 */
import { TrunklineError, commandLine } from "@trunkline/model";
import type { SshDestination } from "./ssh-destination.ts";

/**
 * Errors of logins that sshd dropped because too many were pending (`MaxStartups` in sshd_config(5)). The command did
 * not start, so a retry is safe. The patterns match OpenSSH's kex.c, and sshconnect.c before 8.0.
 */
const droppedLogin = /(?:kex|ssh)_exchange_identification: |banner exchange: Connection |Exceeded MaxStartups/i;

export const isDropped = (complaint: string): boolean => droppedLogin.test(complaint);

interface Reading {
  readonly sign: RegExp;
  /** Set for the problems of a first login. */
  readonly problem?: "unknown-host-key" | "key-refused";
  readonly what: string;
  readonly hint: (login: string, host: string) => string;
}

const showHostKeys = "ssh-keygen -l -f /etc/ssh/ssh_host_*_key.pub";

/** The first match counts, because the output for a changed key ends like that for an unknown key. */
const readings: readonly Reading[] = [
  {
    sign: /remote host identification has changed|host key for .* has changed/i,
    what: "its host key has changed: the host was reinstalled, or another machine uses its address",
    hint: (login, host) =>
      `Show the old key with: ${commandLine`ssh-keygen -l -F ${host}`}. Show the new key on the console of the host with: ${showHostKeys}. If the new key is right, ${login} shows which line to replace.`,
  },
  {
    sign: /host key verification failed|no .* host key is known/i,
    problem: "unknown-host-key",
    what: "its host key is not known to ssh yet",
    hint: (login) =>
      `Log in once with: ${login}. Compare the displayed key with the output of this command on the host: ${showHostKeys}`,
  },
  {
    sign: /permission denied|too many authentication failures|no more authentication methods/i,
    problem: "key-refused",
    what: "ssh cannot log in without asking for a password",
    hint: (login) =>
      `Set up a login with a key: ${login.replace(/^ssh /, "ssh-copy-id ")}. If the key has a passphrase, load it with: ssh-add`,
  },
  {
    sign: droppedLogin,
    what: "its ssh server drops connections before the login",
    hint: (login) =>
      `If there are too many logins at once, raise MaxStartups in /etc/ssh/sshd_config on the host. Or a firewall or fail2ban blocks this machine. Then try: ${login}`,
  },
  {
    sign: /could not resolve hostname/i,
    what: "its name cannot be resolved",
    hint: (login) => `Check the name, or use the IP address of the host. Test it on the controller with: ${login}`,
  },
  {
    sign: /connection refused/i,
    what: "no ssh server runs on this port",
    hint: (login) =>
      `Start the ssh server on the host (systemctl start ssh), or specify its port: ssh://HOST:PORT. Then try: ${login}`,
  },
  {
    sign: /timed out|no route to host|network is unreachable/i,
    what: "the host does not answer",
    hint: (login) => `Check that the host is on and can be reached from this machine: ${login}`,
  },
  {
    sign: /no space left on device|disk quota exceeded/i,
    what: "its disk is full",
    hint: (login) => `Free disk space on the host. Show the usage with: ${login} df -h`,
  },
];

export const loginProblemOf = (complaint: string): Reading["problem"] =>
  readings.find(({ sign }) => sign.test(complaint))?.problem;

export function sshFailure(
  name: string,
  destination: SshDestination,
  complaint: string,
  status?: number,
): TrunklineError {
  const login = commandLine`ssh ${{ "-p": portOf(destination) }} ${destination.text}`;
  const found = readings.find(({ sign }) => sign.test(complaint));
  const last = lastLine(complaint);
  const what = found?.what ?? (last === "" ? "ssh ended without a message" : `ssh says: ${last}`);
  return new TrunklineError("host.unreachable", `${name} cannot be reached by ssh: ${what}`, {
    hint: found?.hint(login, knownAs(destination)) ?? `Try: ${login}`,
    details: { host: name, ssh: last, ...(status === undefined ? {} : { status }) },
  });
}

const portOf = ({ options }: SshDestination): string | undefined => {
  const at = options.indexOf("-p");
  return at < 0 ? undefined : options[at + 1];
};

/** Formats the host as in the known_hosts file (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT). */
const knownAs = ({ host, options }: SshDestination): string => {
  const at = options.indexOf("-p");
  return at < 0 || options[at + 1] === "22" ? host : `[${host}]:${options[at + 1] ?? ""}`;
};

const lastLine = (text: string): string => text.trim().split("\n").at(-1)?.trim() ?? "";
