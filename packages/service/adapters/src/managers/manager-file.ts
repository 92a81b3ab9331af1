/** Stores the added managers in the state folder, with encrypted secrets. */
import { z } from "zod";
import { TrunklineError, commandLine, hostName } from "@trunkline/model";
import type { ManagerLogin } from "@trunkline/model";
import type { AddedManager, ManagerRegistry } from "@trunkline/ports";
import { LoginFile, oldSecretSchema } from "../logins/login-file.ts";
import type { LoginKind } from "../logins/login-file.ts";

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
});
const oldFileSchema = z.object({ managers: z.array(entrySchema.extend({ secret: oldSecretSchema })) });
const loginSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("token"), token: z.string() }),
  z.object({ kind: z.literal("password"), user: z.string(), password: z.string() }),
]);

const oldOwnerOf = ({
  name,
  access: { url, fingerprint = "", peers = [] },
  allows,
}: AddedManager): readonly string[] => [
  name,
  url,
  fingerprint,
  ...allows,
  ...peers.map((peer) => `${peer.url} ${peer.fingerprint ?? ""}`),
];

export const managerLogins: LoginKind<AddedManager> = {
  kind: "managers",
  noun: "login of the manager",
  entry: entrySchema,
  enterAgain: (_name, { access }) => commandLine`trunkline manager add ${access.url}`,
  readOld: (json) =>
    oldFileSchema
      .parse(json)
      .managers.map(({ secret, ...entry }) => ({ name: entry.name, entry, secret, owner: oldOwnerOf(entry) })),
};

export class ManagerFile implements ManagerRegistry {
  readonly #file: LoginFile<AddedManager>;

  constructor(folder: string) {
    this.#file = new LoginFile(folder, managerLogins);
  }

  list(): readonly AddedManager[] {
    return [...this.#file.list().values()];
  }

  login(name: string): ManagerLogin {
    const entry = this.#file.list().get(name);
    if (entry === undefined) throw new TrunklineError("manager.unknown", `there is no manager "${name}"`);
    const secret = this.#file.secretOf(name);
    if (secret !== undefined) return loginSchema.parse(JSON.parse(secret));
    throw new TrunklineError(
      "manager.login",
      `the secret of ${name} cannot be decrypted, because its entry or the key in the state folder was changed`,
      { hint: `Restore secrets.key, or enter the login again with: ${managerLogins.enterAgain(name, entry)}` },
    );
  }

  put(manager: AddedManager, login: ManagerLogin): void {
    this.#file.set(manager.name, manager, JSON.stringify(login));
  }

  remove(name: string): void {
    this.#file.remove(name);
  }
}
