/** A host's management controller: ipmi_sim of OpenIPMI for IPMI, the lab's own service for Redfish. */
import { randomBytes, X509Certificate } from "node:crypto";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { PowerAccess } from "@trunkline/model";
import type { LabContext } from "../context.ts";
import { IPMI_SESSIONS_MAX } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { ownProgram } from "../process/own-program.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { HostPlan, LabPlan, NodePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { USER, filesOf, writeAtomically, textOf } from "./controller-files.ts";

const FIRMWARE = "firmware";
const IPMI = "ipmi_sim";

const ADDRESS = "127.0.0.1";
/** RAKP-HMAC-SHA1, HMAC-SHA1-96, AES-CBC-128 (IPMI 2.0, table 22-20): the best suite of ipmi_sim in OpenIPMI 2.0.33. */
const CIPHER_SUITE = 3;

export async function ensureController(context: LabContext, host: HostPlan): Promise<void> {
  const { controller } = host;
  if (controller === undefined) return;
  const files = filesOf(controller);
  writeAtomically(files.power, "on");
  await prepare(context, host, controller);
  await ensureDaemon(context, {
    node: controller.name,
    role: FIRMWARE,
    // `ip netns exec` would mount another /sys for the firmware and the host's processes.
    command: [
      "nsenter",
      `--net=/run/netns/${controller.namespace}`,
      "--",
      ...firmwareCommand(context.plan),
      host.node.name,
    ],
    logFile: join(controller.folder, "firmware.log"),
    isReady: async () => textOf(files.ready) === String(context.state.process(controller.name, FIRMWARE)?.pid),
  });
  const configuration = ["-c", "lan.conf", "-f", "ipmi.commands", "-s", "ipmi"];
  await ensureDaemon(context, {
    node: controller.name,
    role: IPMI,
    command: inNamespace(controller.namespace, ["env", "-C", controller.folder, IPMI, "-n", ...configuration]),
    logFile: join(controller.folder, "ipmi.log"),
    isReady: async () => {
      const login = ["-H", ADDRESS, "-U", USER, "-L", "OPERATOR", "-f", files.password, "-C", String(CIPHER_SUITE)];
      const question = ["ipmitool", "-I", "lanplus", "-N", "1", "-R", "1", ...login, "chassis", "power", "status"];
      return (
        (await runUnchecked(inNamespace(controller.namespace, question), { signal: context.signal })).exitCode === 0
      );
    },
  });
}

export function powerAccessTo(controller: NodePlan): readonly PowerAccess[] {
  const files = filesOf(controller);
  if (!existsSync(files.certificate)) return [];
  const path = `PATH=${join(controller.folder, "bin")}:${process.env["PATH"] ?? "/usr/sbin:/usr/bin:/sbin:/bin"}`;
  const login = {
    via: inNamespace(controller.namespace, ["env", path]),
    user: USER,
    passwordFile: files.password,
  };
  const { fingerprint256: fingerprint } = new X509Certificate(readFileSync(files.certificate));
  return [
    { method: "redfish", url: `https://${ADDRESS}`, fingerprint, ...login },
    { method: "ipmi", address: ADDRESS, cipherSuite: CIPHER_SUITE, ...login },
  ];
}

/** @param days validity. With 0 the certificate has already expired. */
export async function issueControllerCertificate(controller: NodePlan, days: number): Promise<void> {
  const files = filesOf(controller);
  const [key, request, certificate] = [`${files.key}.made`, `${files.key}.request`, `${files.certificate}.made`];
  const openssl = async (...words: readonly string[]): Promise<string> =>
    await run(inNamespace(controller.namespace, ["openssl", ...words]));
  const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", `/CN=${controller.name}`];
  await openssl("req", "-new", ...kind, "-keyout", key, "-out", request);
  // `req -x509` cannot create expired certificates.
  await openssl("x509", "-req", "-in", request, "-signkey", key, "-out", certificate, "-days", String(days));
  writeAtomically(files.key, readFileSync(`${files.key}.made`, "utf8"));
  writeAtomically(files.certificate, readFileSync(`${files.certificate}.made`, "utf8"));
}

async function prepare(context: LabContext, host: HostPlan, controller: NodePlan): Promise<void> {
  const { folder } = controller;
  const files = filesOf(controller);
  mkdirSync(join(folder, "ipmi"), { recursive: true });
  mkdirSync(join(folder, "bin"), { recursive: true });
  // IPMI passwords have at most 20 bytes (IPMI 2.0, 22.30).
  if (!existsSync(files.password)) writeAtomically(files.password, randomBytes(8).toString("hex"));
  if (!existsSync(files.certificate)) await issueControllerCertificate(controller, 365);
  const netcat = join(folder, "bin", "nc");
  rmSync(netcat, { force: true });
  const { stdout } = await runUnchecked(["sh", "-c", "command -v busybox"], { signal: context.signal });
  symlinkSync(stdout.trim(), netcat);
  const password = textOf(files.password) ?? "";
  writeFileSync(join(folder, "lan.conf"), lanConfiguration(controller, host.uuid, password), { mode: 0o600 });
  writeFileSync(join(folder, "ipmi.commands"), machineCommands(host.uuid));
  writeFileSync(join(folder, "chassis"), chassisScript(folder));
  chmodSync(join(folder, "chassis"), 0o700);
}

/** ipmi_lan(5). The authentication types are those of IPMI 1.5, which stay disabled. */
const lanConfiguration = ({ name, folder }: NodePlan, uuid: string, password: string): string => `name "${name}"
set_working_mc 0x20
  startlan 1
    addr ${ADDRESS} 623
    priv_limit admin
    allowed_auths_callback
    allowed_auths_user
    allowed_auths_operator
    allowed_auths_admin
    guid ${uuid.replaceAll("-", "")}
  endlan
  chassis_control "${join(folder, "chassis")}"
  user 1 false "" "" user 10
  user 2 true "${USER}" "${password}" operator ${IPMI_SESSIONS_MAX}
`;

/** ipmi_sim_cmd(5): one management controller without a registered manufacturer. */
const machineCommands = (uuid: string): string => `mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0 0
mc_set_guid 0x20 ${uuid.replaceAll("-", "")}
mc_enable 0x20
`;

/** ipmi_sim runs this script to read or switch the power. */
const chassisScript = (folder: string): string => `#!/bin/sh
cd "${folder}" || exit 1
order() { echo "$1" > order.ipmi && mv order.ipmi order; }
case "$1 $2 $3" in
  "get power "*) if [ "$(cat said)" = on ]; then echo power:1; else echo power:0; fi ;;
  "set power 1") order on ;;
  "set power 0") order cut ;;
  "set shutdown 1") order shut-down ;;
  *) echo "not known: $*"; exit 1 ;;
esac
`;

const firmwareCommand = (plan: LabPlan): readonly string[] => [...ownProgram("power"), plan.lab, dirname(plan.folder)];
