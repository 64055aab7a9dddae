import { InputError } from "@touchmark/client";
import { WEB_CONFIG_PATH, type WebConfig, webConfig } from "@touchmark/client/light";
import { fromJson, type Id, isRejection } from "@touchmark/core";
import { withTrustStore } from "./trust-store.ts";

let loaded: WebConfig | undefined;

/** Reads the configuration of the server that sent the page. Call it before rendering. */
export async function loadNetwork(): Promise<void> {
  const response = await fetch(WEB_CONFIG_PATH).catch(() => undefined);
  const config = response?.ok === true ? fromJson(webConfig, await response.json()) : undefined;
  if (config === undefined || isRejection(config)) {
    throw new InputError(
      "the server did not send its configuration",
      "Reload the page in a moment.",
      "NO_CONFIG",
    );
  }
  loaded = { ...config, trusted: withTrustStore(config.trusted) };
}

export function network(): WebConfig {
  if (loaded === undefined) throw new Error("loadNetwork has not finished");
  return loaded;
}

/** The origin of the node's API. It differs from the page's if a company hosts the app. */
export function nodeUrl(): string {
  return loaded?.hosted?.node ?? location.origin;
}

export function staffNameServer(): NonNullable<WebConfig["hosted"]>["names"] {
  return loaded?.hosted?.names;
}

/** The company whose staff can sign in here with its accounts. */
export function signOnCompany(): Id<"acct"> | undefined {
  return loaded?.hosted?.signOnFor;
}
