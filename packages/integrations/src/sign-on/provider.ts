/** The company's OpenID Connect provider. */
import { createHmac } from "node:crypto";
import { STAFF_NAME_BYTES_MAX } from "@touchmark/tasks/internal/identity";
import * as oidc from "openid-client";
import { reasonOf } from "../server/background.ts";
import { HttpError } from "../server/http-error.ts";
import type { Logger } from "../server/integration.ts";
import type { SignOnSettings } from "./settings.ts";

export interface Identity {
  /** Includes the issuer, so that a user of another provider never gets an existing account. */
  readonly subject: string;
  /** The `sub` claim alone. */
  readonly signOnId: string;
  readonly name: string;
  readonly groups: readonly unknown[];
}

type Tokens = oidc.TokenEndpointResponse & oidc.TokenEndpointResponseHelpers;

const TIMEOUT_SECONDS = 10;
const CHARACTER_BYTES_MAX = 4;

function isRefusal(error: unknown): boolean {
  return (
    error instanceof oidc.AuthorizationResponseError ||
    (error instanceof oidc.ResponseBodyError && error.error === "invalid_grant")
  );
}

function nameIn(claims: oidc.UserInfoResponse | oidc.IDToken): string {
  const names = [claims["name"], claims["preferred_username"], claims["email"]];
  const name = String(names.find((it) => typeof it === "string" && it !== "") ?? claims.sub);
  return [...name.replaceAll(/\p{C}/gu, " ")].slice(0, STAFF_NAME_BYTES_MAX / CHARACTER_BYTES_MAX).join("");
}

export class Provider {
  private readonly settings: SignOnSettings;
  private readonly returnUrl: string;
  private readonly log: Logger;
  private discovered: Promise<oidc.Configuration> | undefined;

  constructor(settings: SignOnSettings, returnUrl: string, log: Logger) {
    this.settings = settings;
    this.returnUrl = returnUrl;
    this.log = log;
  }

  async signInUrl(key: Uint8Array): Promise<string> {
    const checks = this.checksOf(key);
    return oidc.buildAuthorizationUrl(await this.configuration(), {
      redirect_uri: this.returnUrl,
      scope: this.settings.scopes.join(" "),
      state: checks.expectedState,
      nonce: checks.expectedNonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(checks.pkceCodeVerifier),
      code_challenge_method: "S256",
    }).href;
  }

  async signOutUrl(): Promise<string | undefined> {
    const config = await this.configuration().catch(() => undefined);
    if (config?.serverMetadata().end_session_endpoint === undefined) return undefined;
    return oidc.buildEndSessionUrl(config, { post_logout_redirect_uri: this.returnUrl }).href;
  }

  /** Exchanges the code in the provider's response. */
  async redeem(key: Uint8Array, query: string): Promise<Identity & { readonly refreshToken: string }> {
    const url = new URL(this.returnUrl);
    const checks = this.checksOf(key);
    url.search = query;
    if (url.searchParams.get("state") !== checks.expectedState) {
      throw new HttpError(
        403,
        "SIGN_ON_MISMATCH",
        "This sign-in was not started in this browser. Sign in again.",
      );
    }

    const tokens = await this.grant((config) => oidc.authorizationCodeGrant(config, url, checks));
    if (tokens === undefined) {
      throw new HttpError(
        403,
        "SIGN_ON_REFUSED",
        "Your company's directory refused the sign-in, or it has expired. Sign in again.",
      );
    }

    const refreshToken =
      tokens.refresh_token ??
      this.fail("it sent no refresh token. Allow them for the client, or add offline_access to `scopes`");
    return { ...(await this.identityOf(tokens)), refreshToken };
  }

  /**
   * Redeems a refresh token for the user's current identity. Undefined if the provider no longer accepts the
   * user. `save` comes first, because the old token may be spent.
   */
  async confirm(refreshToken: string, save: (next: string) => Promise<void>): Promise<Identity | undefined> {
    const tokens = await this.grant((config) => oidc.refreshTokenGrant(config, refreshToken));
    if (tokens === undefined) return undefined;
    await save(tokens.refresh_token ?? refreshToken);
    return await this.identityOf(tokens);
  }

  /** These derive from the device key. A code is thus useless with any other key, and a start stores nothing. */
  private checksOf(key: Uint8Array) {
    const derive = (purpose: string) =>
      createHmac("sha256", this.settings.clientSecret)
        .update(`touchmark/sign-on/${purpose} `)
        .update(key)
        .digest("base64url");
    return {
      expectedState: derive("state"),
      expectedNonce: derive("nonce"),
      pkceCodeVerifier: derive("verifier"),
    };
  }

  private async grant(request: (config: oidc.Configuration) => Promise<Tokens>): Promise<Tokens | undefined> {
    const config = await this.configuration();
    return await request(config).catch((error) => (isRefusal(error) ? undefined : this.fail(error)));
  }

  /** Some providers put the groups in the ID token, and others only in the user info. */
  private async identityOf(tokens: Tokens): Promise<Identity> {
    const { groupsClaim, issuer } = this.settings;
    const token = tokens.claims();
    // Only a refresh can lack an ID token, and its caller compares the subject.
    const subject = token?.sub ?? oidc.skipSubjectCheck;
    const claims =
      token?.[groupsClaim] === undefined
        ? await oidc
            .fetchUserInfo(await this.configuration(), tokens.access_token, subject)
            .catch((error) => this.fail(error))
        : token;
    return {
      subject: `${issuer} ${claims.sub}`,
      signOnId: claims.sub,
      name: nameIn(claims),
      groups: [claims[groupsClaim] ?? []].flat(),
    };
  }

  /** Discovery waits for the first use, so the server also starts while the provider is down. */
  private configuration(): Promise<oidc.Configuration> {
    const { issuer, clientId, clientSecret } = this.settings;
    // The settings allow HTTP only on this host.
    const execute = issuer.protocol === "http:" ? [oidc.allowInsecureRequests] : [];
    this.discovered ??= oidc
      .discovery(issuer, clientId, undefined, oidc.ClientSecretBasic(clientSecret), {
        execute,
        timeout: TIMEOUT_SECONDS,
      })
      .catch((error) => {
        this.discovered = undefined;
        return this.fail(error);
      });
    return this.discovered;
  }

  private fail(error: unknown): never {
    const isAnswer =
      error instanceof oidc.ResponseBodyError || error instanceof oidc.WWWAuthenticateChallengeError;
    const reason = isAnswer
      ? `${JSON.stringify(error.cause)}. Check the client's id, secret and grants`
      : reasonOf(error);
    this.log.warn(`The sign-on provider ${this.settings.issuer} failed: ${reason}.`);
    throw new HttpError(
      503,
      "PROVIDER_UNAVAILABLE",
      "Your company's directory gave no valid answer. Try again, or ask your administrator to read the server's log.",
    );
  }
}
