/**
 * A VM of the lab in which the controller runs. Its image contains the lab's guest with its workload, this machine's Node and the built
 * program.
 */
import { execFile } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";
import { until } from "./faults.fixture.ts";
import { virsh } from "./second-opinion.fixture.ts";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../../../..");
/** Timeout for the build of the program on a busy machine. */
const buildMs = 240_000;
const port = 8440;

/** Node, and the commands with which the controller examines its network. */
const programs = [process.execPath, "/bin/ip", "/bin/ping"];

/** Replaces the guest's first program, and starts that one too. If the controller ends, the kernel panics and the VM ends. */
const firstProgram = `#!/bin/busybox sh
/workload &
exec ${process.execPath} ${root}/dist/program/trunkline.mjs serve --json --config /controller.json
`;

/**
 * Starts the VM again, with the controller in it.
 *
 * @returns the environment in which `trunkline` asks that controller, from a client in the VM's network.
 */
export async function startControllerVm(lab: Lab, name: string, host: string): Promise<NodeJS.ProcessEnv> {
  const vm = lab.plan.vms.find((candidate) => candidate.name === name);
  if (vm === undefined) throw new Error(`the lab has no VM ${name}`);
  const folder = join(lab.plan.folder, "image/controller");
  mkdirSync(folder);
  await run("npm", ["run", "--silent", "build:program"], { cwd: root, timeout: buildMs });
  await copyProgram(folder);
  const certificate = await certify(folder, vm.address);
  cpSync(join(lab.plan.folder, "image/guest"), join(folder, "workload"));
  writeFileSync(join(folder, "guest"), firstProgram);
  chmodSync(join(folder, "guest"), 0o755);
  const tls = { certFile: "certificate.pem", keyFile: "key.pem" };
  const config = { listen: { host: vm.address, port, tls }, stateFolder: "/state" };
  writeFileSync(join(folder, "controller.json"), JSON.stringify(config));

  const [plain, whole] = [join(lab.plan.folder, "image/initramfs.cpio"), `${folder}.cpio`] as const;
  // The kernel unpacks one archive after the other; files of the second replace those of the first.
  await run("sh", ["-c", `(cat "$1"; cd "$2" && find . | cpio --quiet -o -H newc) > "$3"`, "sh", plain, folder, whole]);
  const definition = join(lab.plan.folder, `${name}-controller.xml`);
  writeFileSync(definition, lab.domainXml(name).replace(plain, whole));
  await virsh(lab, host, "destroy", name);
  await virsh(lab, host, "create", definition);

  // The controller prints the token of the first admin at its first start.
  const tokenOf = (): string | undefined => /"adminToken": "(\S+)"/.exec(readFileSync(vm.console, "utf8"))?.[1];
  await until(
    async () => tokenOf() !== undefined,
    () => `the controller in ${name} did not start; see ${vm.console}`,
  );
  return {
    TRUNKLINE_URL: `https://${vm.address}:${port}`,
    TRUNKLINE_TOKEN: tokenOf(),
    NODE_EXTRA_CA_CERTS: certificate,
  };
}

/** Copies everything to the same paths as on this machine. */
async function copyProgram(folder: string): Promise<void> {
  const { stdout } = await run("ldd", programs);
  const libraries = new Set(stdout.match(/\/\S+(?= \()/g));
  await run("cp", ["-rL", "--parents", ...programs, ...libraries, join(root, "dist/program"), folder]);
}

/** @returns the file of a self-signed certificate for the address. */
async function certify(folder: string, address: string): Promise<string> {
  const names = ["-subj", "/CN=controller", "-addext", `subjectAltName=IP:${address}`, "-days", "2"];
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem"];
  await run("openssl", ["req", "-x509", ...key, ...names, "-out", "certificate.pem"], { cwd: folder });
  return join(folder, "certificate.pem");
}
