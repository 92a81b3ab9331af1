/** Stores the added managers in the state folder, with encrypted secrets. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { writeOwn } from "@trunkline/config";
import { TrunklineError, commandLine, hostName, messageOf } from "@trunkline/model";
import type { ManagerLogin } from "@trunkline/model";
import type { AddedManager, ManagerRegistry } from "@trunkline/ports";
import { Seals, jsonOf, sealedSchema } from "../system/sealed-secrets.ts";

const address = z.object({ url: z.string(), fingerprint: z.string().optional() });
const entrySchema = z.object({
  name: z.string(),
  access: address.extend({
    product: z.enum(["proxmox", "vsphere"]),
    cluster: z.string().optional(),
    peers: z.array(address).optional(),
  }),
  cluster: z.string(),
  user: z.string(),
  allows: z.array(z.enum(["migrate"])),
  sshUser: z.string().optional(),
  addedAt: z.string(),
  hosts: z.array(z.string().transform(hostName)),
  secret: sealedSchema,
});
const fileSchema = z.object({ version: z.literal(1), managers: z.array(entrySchema) });
const loginSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("token"), token: z.string() }),
  z.object({ kind: z.literal("password"), user: z.string(), password: z.string() }),
]);

type Entry = AddedManager & Pick<z.output<typeof entrySchema>, "secret">;

/** A secret cannot be decrypted if somebody has changed where it is sent, or what it may be used for. */
const ownerOf = ({ name, access: { url, fingerprint = "", peers = [] }, allows }: AddedManager): readonly string[] => [
  name,
  url,
  fingerprint,
  ...allows,
  ...peers.map((peer) => `${peer.url} ${peer.fingerprint ?? ""}`),
];

export class ManagerFile implements ManagerRegistry {
  readonly #file: string;
  readonly #seals: Seals;

  constructor(folder: string) {
    this.#file = join(folder, "managers.json");
    this.#seals = new Seals(join(folder, "managers.key"));
  }

  list(): readonly AddedManager[] {
    return this.#read().map(({ secret: _secret, ...manager }) => manager);
  }

  login(name: string): ManagerLogin {
    const entry = this.#read().find((one) => one.name === name);
    if (entry === undefined) throw new TrunklineError("manager.unknown", `there is no manager "${name}"`);
    try {
      return loginSchema.parse(JSON.parse(this.#seals.open(entry.secret, ownerOf(entry))));
    } catch (cause) {
      throw new TrunklineError(
        "manager.login",
        `the secret of ${name} cannot be decrypted, because managers.json or managers.key was changed`,
        { hint: `Enter the login again with: ${commandLine`trunkline manager add ${entry.access.url}`}`, cause },
      );
    }
  }

  put(manager: AddedManager, login: ManagerLogin): void {
    this.#write((entries) => {
      const entry = { ...manager, secret: this.#seals.seal(JSON.stringify(login), ownerOf(manager)) };
      const at = entries.findIndex(({ name }) => name === manager.name);
      return at < 0 ? [...entries, entry] : entries.with(at, entry);
    });
  }

  remove(name: string): void {
    this.#write((entries) => entries.filter((entry) => entry.name !== name));
  }

  #read(): readonly Entry[] {
    if (!existsSync(this.#file)) return [];
    const parsed = fileSchema.safeParse(jsonOf(readFileSync(this.#file, "utf8")));
    if (parsed.success) return parsed.data.managers;
    throw new TrunklineError("store.foreign", `${this.#file} is damaged, or belongs to another version of Trunkline`, {
      hint: "Restore the file from a backup, or delete it and add the managers again.",
    });
  }

  #write(change: (entries: readonly Entry[]) => readonly Entry[]): void {
    const entries = this.#read();
    try {
      const managers = change(entries);
      // Commands take the file as a sign that the controller has a cluster.
      if (managers.length === 0) rmSync(this.#file, { force: true });
      else writeOwn(this.#file, `${JSON.stringify({ version: 1, managers }, null, 2)}\n`);
    } catch (cause) {
      throw new TrunklineError("store.failed", `could not write ${this.#file}: ${messageOf(cause)}`, { cause });
    }
  }
}
