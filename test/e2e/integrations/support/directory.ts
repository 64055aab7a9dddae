/** A company's directory: `oidc-provider`, with a sign-in form that asks only for a user name. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import Provider from "oidc-provider";

export const CLIENT_SECRET = "insecure test client secret";
const LIFETIME_SECONDS = 86_400;
const LIFETIMES = ["AccessToken", "Grant", "IdToken", "Interaction", "RefreshToken", "Session"];

export class Directory {
  readonly url: string;
  /** The groups of each user. */
  readonly users = new Map<string, readonly string[]>();
  isDown = false;
  requests = 0;
  private readonly provider: Provider;
  private readonly server = createServer((request, response) => void this.handle(request, response));

  constructor(port: number, returnUrl: string) {
    this.url = `http://127.0.0.1:${port}`;
    this.provider = new Provider(this.url, {
      clients: [
        {
          client_id: "touchmark",
          client_secret: CLIENT_SECRET,
          redirect_uris: [returnUrl],
          post_logout_redirect_uris: [returnUrl],
          grant_types: ["authorization_code", "refresh_token"],
        },
      ],
      claims: { profile: ["name", "groups"] },
      findAccount: (_, sub) => {
        const groups = this.users.get(sub);
        return groups && { accountId: sub, claims: () => ({ sub, name: `${sub} Weber`, groups }) };
      },
      issueRefreshToken: () => true,
      rotateRefreshToken: true,
      ttl: Object.fromEntries(LIFETIMES.map((it) => [it, LIFETIME_SECONDS])),
      // The default pages load a font from the internet.
      features: {
        devInteractions: { enabled: false },
        rpInitiatedLogout: {
          logoutSource(context, form) {
            context.body = `${form}<button form="op.logoutForm" name="logout" value="yes">Leave</button>`;
          },
        },
      },
    });
  }

  async start(): Promise<void> {
    await once(this.server.listen(Number(new URL(this.url).port), "127.0.0.1"), "listening");
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  /** Plays a user's browser. Returns the address outside the provider at which it arrives, if there is one. */
  async visit(start: string, user: string): Promise<URL | undefined> {
    const cookies: string[] = [];
    let url = new URL(start);
    while (url.origin === this.url) {
      if (url.pathname.startsWith("/interaction/")) url.searchParams.set("user", user);
      const { headers } = await fetch(url, { redirect: "manual", headers: { cookie: cookies.join("; ") } });
      cookies.unshift(...headers.getSetCookie().map((it) => it.replace(/;.*/, "")));
      const next = headers.get("location");
      if (next === null) return undefined;
      url = new URL(next, url);
    }
    return url;
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    this.requests++;
    if (this.isDown) return response.destroy();
    const { pathname, searchParams } = new URL(request.url ?? "", this.url);
    if (!pathname.startsWith("/interaction/")) return await this.provider.callback()(request, response);
    const accountId = searchParams.get("user");
    if (accountId === null)
      return response
        .setHeader("content-type", "text/html")
        .end('<form><input name="user"><button>Enter</button></form>');
    const grant = new this.provider.Grant({ accountId, clientId: "touchmark" });
    grant.addOIDCScope("openid profile");
    return await this.provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }
}
