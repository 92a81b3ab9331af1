import { commandLine } from "@trunkline/model";
import type { CheckOutcome, CheckResult, HostPathKind } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

type HostFile = MoveFacts["hostFiles"][number];

export const hostPathsOnTarget = (facts: MoveFacts): readonly CheckResult[] =>
  facts.hostFiles.map((file) => ({
    rule: "host-file",
    subject: `${facts.vm.name}/${file.role}`,
    ...verdictOn(facts, file),
  }));

function verdictOn(facts: MoveFacts, file: HostFile): CheckOutcome {
  const { source, target } = facts;
  const { path, role, kind = "file", isThere } = file;
  const what = `${path} (${role})`;
  if (!isThere.known)
    return {
      severity: "unknown",
      message: `${what} must also exist on ${target}, but this could not be checked: ${isThere.why}`,
      fix: `on ${target}: ${commandLine`ls -l ${path}`}`,
    };
  if (!isThere.value) return { severity: "block", ...lacks[kind](facts, what, path) };
  if (file.sourceBytes !== file.targetBytes)
    return {
      severity: "block",
      message: `${what} has ${file.targetBytes} bytes on ${target} and ${file.sourceBytes} on ${source}, but QEMU requires the same size`,
      fix: `on both hosts, install the same version of the package that contains ${path}`,
    };
  if (kind === "plugged-device")
    return {
      severity: "warn",
      message: `${what} exists on ${target} too, but the guest will use the device connected there, not the one connected to ${source}`,
    };
  if (kind === "created-file") return { severity: "pass", message: `${target} has the folder for ${what}` };
  return { severity: "pass", message: `${what} exists on ${target} too` };
}

type Lack = (facts: MoveFacts, what: string, path: string) => Required<Omit<CheckOutcome, "severity">>;

const noDevice: Lack = ({ vm, target }, what) => ({
  message: `${target} has no device ${what}`,
  fix: `choose a host that has it, or remove it from the VM at its next start: ${commandLine`virsh edit ${vm.name}`}`,
});

const lacks: Readonly<Record<HostPathKind, Lack>> = {
  file: ({ source, target }, what, path) => ({
    message: `${what} does not exist on ${target}`,
    fix: `copy ${path} from ${source} to ${target}`,
  }),
  "created-file": ({ target }, what, path) => ({
    message: `${target} has no folder in which ${what} can be created`,
    fix: `on ${target}: ${commandLine`mkdir -p ${path.slice(0, Math.max(1, path.lastIndexOf("/")))}`}`,
  }),
  folder: ({ source, target }, what, path) => ({
    message: `the folder ${what} does not exist on ${target}`,
    fix: `create ${path} on ${target} with the same content as on ${source}`,
  }),
  socket: ({ source, target }, what) => ({
    message: `${target} has no socket ${what}, which QEMU must connect to`,
    fix: `on ${target}, start the program that creates the socket on ${source}`,
  }),
  "named-pipe": ({ target }, what, path) => ({
    message: `${target} has no named pipe ${what}`,
    fix: `on ${target}: ${commandLine`mkfifo ${path}`}`,
  }),
  device: noDevice,
  "plugged-device": noDevice,
};
