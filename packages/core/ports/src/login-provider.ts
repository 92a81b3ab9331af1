export interface LoginProvider {
  readonly name: string;
  /** @param returnTo URL to which the provider redirects the browser. @throws login.provider-failed. */
  begin(returnTo: string): Promise<StartedLogin>;
  /**
   * @param answer Parameters of the redirect back from the provider.
   * @throws auth.invalid if the answer does not belong to this login, login.provider-failed.
   */
  finish(pending: string, answer: Readonly<Record<string, string>>): Promise<ProviderClaims>;
}

export interface StartedLogin {
  readonly url: string;
  readonly pending: string;
}

export interface ProviderClaims {
  readonly issuer: string;
  /** User ID that the issuer never reuses. */
  readonly subject: string;
  readonly claims: Readonly<Record<string, unknown>>;
  readonly problem?: string;
}
