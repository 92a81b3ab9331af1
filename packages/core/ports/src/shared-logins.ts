/** The login to a power control, a switch or a manager, as the store and the state folder keep it. */
export interface StoredLogin {
  readonly kind: string;
  readonly name: string;
  /** null: the login was removed. */
  readonly content: {
    /** JSON with the fields that are not secret. */
    readonly entry: string;
    readonly sealed: string;
  } | null;
  /** Only for a login from a file of a version before 0.5.0: when that file was last changed or copied. */
  readonly oldFileMs?: number | undefined;
}

/** The logins of all controllers. A follower may write them too, because commands change them on any machine. */
export interface SharedLogins {
  logins(): Promise<readonly StoredLogin[]>;
  shareLogin(login: StoredLogin): Promise<void>;
}
