import type { ServiceConfig } from "@trunkline/config";
import type { ClaimRules, Clock, LoginProvider } from "@trunkline/ports";
import { OpenIdProvider } from "./openid-provider.ts";

export const openIdLogin = (
  { login: { oidc } }: ServiceConfig,
  clock: Clock,
): { readonly login?: { readonly provider: LoginProvider; readonly rules: ClaimRules } } =>
  oidc === undefined ? {} : { login: { provider: new OpenIdProvider(oidc, clock), rules: oidc } };
