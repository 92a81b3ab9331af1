/** Each role includes the rights of the roles before it. */
export const roles = ["viewer", "operator", "admin"] as const;

export type Role = (typeof roles)[number];

export const mayAct = (role: Role, needed: Role): boolean => roles.indexOf(role) >= roles.indexOf(needed);

/** Limits what a token may do within its role. A token without scopes has all rights of its role. */
export const scopes = ["read", "metrics", "audit", "moves", "vms", "hosts", "network", "policies", "alarms"] as const;

export type Scope = (typeof scopes)[number];
