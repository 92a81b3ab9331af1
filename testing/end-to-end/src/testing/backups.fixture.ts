import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";
import { until } from "./faults.fixture.ts";
import { virsh } from "./second-opinion.fixture.ts";

const run = promisify(execFile);

/** Backups of one VM in a folder that its hosts share. After the first one, each contains only the changes. */
export class Backups {
  readonly #lab: Lab;
  readonly #vm: string;
  readonly #folder: string;
  /** Folder of this machine for libvirt's requests. */
  readonly #requests: string;
  readonly #names: string[] = [];

  constructor(lab: Lab, vm: string, folder: string, requests: string) {
    this.#lab = lab;
    this.#vm = vm;
    this.#folder = folder;
    this.#requests = requests;
  }

  async add(host: string): Promise<void> {
    const name = `day${this.#names.length + 1}`;
    await this.#backUp(host, name, this.#names.at(-1));
    this.#names.push(name);
  }

  /** Returns for each backup whether its disk has the same content as a full backup of now. */
  async equalsFull(host: string): Promise<readonly boolean[]> {
    await this.#backUp(host, "full");
    const pathOf = (name = ""): string => join(this.#folder, `${name}.qcow2`);
    const image = async (...args: readonly string[]): Promise<string> => {
      const [file = "", ...place] = this.#lab.hostCommand(host);
      return (await run(file, [...place, "qemu-img", ...args])).stdout;
    };
    const answers: boolean[] = [];
    for (const [at, name] of this.#names.entries()) {
      const before = this.#names[at - 1];
      if (before !== undefined)
        await image("rebase", "-u", "-f", "qcow2", "-F", "qcow2", "-b", pathOf(before), pathOf(name));
      const compared = await image("compare", pathOf(name), pathOf("full")).catch((error: unknown) => {
        if (isDifferent(error)) return "";
        throw error;
      });
      answers.push(compared.includes("Images are identical"));
    }
    return answers;
  }

  async #backUp(host: string, name: string, since?: string): Promise<void> {
    const disk = `<disk name='vda' type='file'><driver type='qcow2'/><target file='${this.#folder}/${name}.qcow2'/></disk>`;
    const incremental = since === undefined ? "" : `<incremental>${since}</incremental>`;
    const [backup, checkpoint] = [
      this.#request(`<domainbackup mode='push'>${incremental}<disks>${disk}</disks></domainbackup>`, "backup.xml"),
      this.#request(`<domaincheckpoint><name>${name}</name></domaincheckpoint>`, "checkpoint.xml"),
    ];
    await virsh(this.#lab, host, "backup-begin", this.#vm, backup, checkpoint);
    await until(async () => /^Job type: +None/m.test(await virsh(this.#lab, host, "domjobinfo", this.#vm)));
  }

  #request(xml: string, name: string): string {
    const file = join(this.#requests, name);
    writeFileSync(file, xml);
    return file;
  }
}

/** Exit code 1 of `qemu-img compare`. */
const isDifferent = (error: unknown): boolean => error instanceof Error && "code" in error && error.code === 1;
