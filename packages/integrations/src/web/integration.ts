/**
 * Hosts the web app from this installation. The browser calls the node on the node's own origin. Nothing is
 * proxied, so no response of a node can run on the origin that holds the keys.
 */
import { InputError, systemTimer } from "@touchmark/client";
import type { WebConfig } from "@touchmark/client/light";
import { WebApp } from "@touchmark/client/native";
import type { Integration, ServerContext } from "../server/integration.ts";
import { isSecureUrl, readOrigin } from "../server/settings.ts";
import { startSignOn } from "../sign-on/routes.ts";
import { readSignOnSettings } from "../sign-on/settings.ts";

const TRUST_REFRESH_MS = 600_000;
const NODE_TIMEOUT_MS = 10_000;

/** N-157: the browser starts from the set that this server has verified, so retired keys cannot deceive it. */
function configOf(
  { client, settings, organisation }: ServerContext,
  hasSignOn: boolean,
  namesUrl: string | undefined,
): WebConfig {
  const { chainId, epoch, validators, expiry, forks, firstSet, witnesses } = client.light.trusted;
  return {
    trusted: { chainId, epoch, validators, expiry, forks, firstSet },
    // The app signs in only when the node asks, so this also suits a node in public mode.
    access: "members",
    channel: undefined,
    devnetService: undefined,
    hosted: {
      node: settings.nodeUrl,
      signOnFor: hasSignOn ? organisation : undefined,
      names: namesUrl === undefined ? undefined : { participant: organisation, url: namesUrl },
      witnesses,
    },
  };
}

/** A browser reports this mistake only as a network error. */
async function warnIfNodeRefusesOrigin(
  { settings, log }: ServerContext,
  stopped: AbortSignal,
): Promise<void> {
  const { nodeUrl, publicUrl } = settings;
  const signal = AbortSignal.any([stopped, AbortSignal.timeout(NODE_TIMEOUT_MS)]);
  const request = { method: "OPTIONS", headers: { origin: publicUrl }, redirect: "error", signal } as const;
  const response = await fetch(`${nodeUrl}/v1/status`, request).catch(() => undefined);
  await response?.body?.cancel();
  if (response?.headers.has("access-control-allow-origin") === false) {
    log.warn(`Browsers cannot use the node at ${nodeUrl}. Add ${publicUrl} to its api.cors-origins.`);
  }
}

export const web: Integration = {
  name: "web",
  scopes: {},
  isReplicated: true,
  configure(config, { publicUrl, nodeUrl }) {
    const signOn = config.has("sign-on") ? readSignOnSettings(config.section("sign-on")) : undefined;
    const namesUrl = signOn === undefined ? readOrigin(config, "names-url") : publicUrl;
    if (!(config.boolean("enabled") ?? signOn !== undefined)) return () => undefined;
    for (const [key, url] of Object.entries({ "public-url": publicUrl, "public-node-url": nodeUrl })) {
      if (!isSecureUrl(url)) {
        throw new InputError(
          `the web app cannot use ${url} without HTTPS`,
          `Set ${key} to an https address.`,
        );
      }
    }
    return async (server) => {
      const app = new WebApp(() => configOf(server, signOn !== undefined, namesUrl));
      if (!(await app.isBuilt())) server.log.warn("The web app has not been built. Run `pnpm build`.");
      server.host(app);
      server.background("node's allowed origins", (signal) => warnIfNodeRefusesOrigin(server, signal));
      server.background("validator set", async (signal) => {
        while (!signal.aborted) {
          await server.client.light.readHead();
          await systemTimer.sleep(TRUST_REFRESH_MS, signal);
        }
      });
      if (signOn !== undefined) await startSignOn(server, signOn);
    };
  },
};
