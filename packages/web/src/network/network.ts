import { InputError } from "@touchmark/client";
import { WEB_CONFIG_PATH, type WebConfig, webConfig } from "@touchmark/client/light";
import { fromJson, isRejection } from "@touchmark/core";
import { withTrustStore } from "./trust-store.ts";

let loaded: WebConfig | undefined;

/** Reads the configuration of the node that served the page. Call it before rendering. */
export async function loadNetwork(): Promise<void> {
  const response = await fetch(WEB_CONFIG_PATH).catch(() => undefined);
  const config = response?.ok === true ? fromJson(webConfig, await response.json()) : undefined;
  if (config === undefined || isRejection(config))
    throw new InputError(
      "the node did not send its configuration",
      "Reload the page in a moment.",
      "NO_CONFIG",
    );
  loaded = { ...config, trusted: withTrustStore(config.trusted) };
}

export function network(): WebConfig {
  if (loaded === undefined) throw new Error("loadNetwork has not finished");
  return loaded;
}
