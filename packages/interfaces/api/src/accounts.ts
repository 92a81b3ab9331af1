import { z } from "zod";
import { roles, scopes } from "@trunkline/model";
import { limits } from "./limits.ts";
import { timestamp } from "./names.ts";

const role = z.enum(roles);
const scopeList = z.array(z.enum(scopes)).min(1).max(scopes.length);

const accountName = z
  .string()
  .min(1)
  .max(limits.hostNameChars)
  .regex(/^[\w.@-]+$/, "use only letters, digits, dots, dashes, underscores and @");
/** Tasks and the audit log use these names for Trunkline itself. */
const reservedNames = ["trunkline", "drs", "dpm", "nobody", "preview"];
const newAccountName = accountName
  // An address cannot contain "." or ".." as a name, so such an account could not be removed.
  .refine((name) => !/^\.+$/.test(name), "must not consist of dots only")
  .refine((name) => !reservedNames.includes(name.toLowerCase()), "is reserved for Trunkline itself");
const password = z.string().max(limits.passwordCharsMax);

export const accountParams = z.strictObject({ name: accountName });

export const loginBody = z.strictObject({ name: accountName, password: password.min(1) });

export const tokenLoginBody = z.strictObject({ token: z.string().min(1).max(limits.passwordCharsMax) });

export const loginWaysSchema = z.object({
  provider: z.string().nullable().describe("Name of the OpenID provider for logins. null: no provider is configured."),
  acceptsLink: z.literal(true).optional().describe("The pages accept a token in the link. Only `trunkline demo` does."),
  hasUsers: z.boolean().optional().describe("false: no user exists yet, so only a token or the provider can log in."),
});

export const providerQuery = z.strictObject({
  returnTo: z
    .url({ protocol: /^https?$/ })
    .max(limits.addressChars)
    .describe("Address to which the provider redirects the browser after the login."),
});

export const providerStartSchema = z.object({
  url: z.string().describe("Login page of the provider. Redirect the browser to this address."),
  pending: z.string().describe("ID of this login. Send it back with the provider's answer."),
});

const parameter = z.string().min(1).max(limits.addressChars);

export const providerLoginBody = z.strictObject({
  pending: parameter,
  answer: z
    .record(z.string().max(limits.hostNameChars), parameter)
    .describe("Query parameters of the redirect from the provider, such as `code` and `state`."),
});

export const callerSchema = z
  .object({
    actor: z.string(),
    role,
    kind: z.enum(["token", "login"]),
    expiresAt: timestamp.nullable(),
    scopes: scopeList.optional().describe("Scopes of the token. Absent: all rights of its role."),
    hasPassword: z.boolean().optional().describe("The caller is a user who can change their own password."),
  })
  .meta({ id: "Caller" });

export const newUserBody = z.strictObject({
  name: newAccountName,
  role,
  password: password.min(limits.passwordCharsMin),
});

export const ownPasswordBody = z.strictObject({
  password: password.min(1).describe("Current password."),
  newPassword: password.min(limits.passwordCharsMin),
});

export const changedUserBody = z.strictObject({
  role: role.optional(),
  password: password.min(limits.passwordCharsMin).optional(),
});

export const userSchema = z.object({
  name: z.string(),
  role,
  createdAt: timestamp,
  isFromProvider: z
    .literal(true)
    .optional()
    .describe("The user logs in with the OpenID provider, which also assigns the role."),
});
export const userListSchema = z.object({ items: z.array(userSchema) });

export const newTokenBody = z.strictObject({
  name: newAccountName,
  role,
  expiresInDays: z.int().min(1).max(limits.tokenDaysMax).optional().describe("Default: the token does not expire."),
  scopes: scopeList
    .optional()
    .describe("Limits what the token may do within its role. Default: all rights of the role."),
});

const tokenSchema = z.object({
  id: z.string(),
  name: z.string(),
  role,
  createdAt: timestamp,
  expiresAt: timestamp.nullable(),
  scopes: scopeList.optional(),
});
export const tokenListSchema = z.object({ items: z.array(tokenSchema) });
export const newTokenSchema = z.object({
  token: tokenSchema,
  secret: z.string().describe("Shown only once. Trunkline stores only its hash."),
});
