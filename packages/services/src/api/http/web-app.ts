/** What this node tells the web app that it serves. */
import type { WebConfig } from "@touchmark/client/light";
import { isValidatorKey } from "@touchmark/consensus";
import { Epoch } from "@touchmark/core";
import { type OpenedHome, readForks } from "@touchmark/node/config/home";

export interface WebSettings {
  readonly config: WebConfig;
  /** The default is the build of the web package. */
  readonly directory?: string;
}

/** The settings that the node serves with the web app, or undefined if the web app is disabled. */
export function webSettingsOf({
  config,
  genesis,
  paths,
}: Pick<OpenedHome, "config" | "genesis" | "paths">): WebSettings | undefined {
  if (!config["web.enabled"]) return undefined;
  const validators = genesis.validators.filter(isValidatorKey);
  const forks = readForks(paths);
  // N-157: the trust has no expiry, because this node also supplies the code that would enforce it.
  const trusted = {
    chainId: genesis.chainId,
    epoch: Epoch.of(0),
    validators,
    ...(forks.length > 0 && { forks }),
  };
  const devnetService = config["web.devnet-service"] || undefined;
  const channel = genesis.channel && genesis.name;
  return { config: { trusted, access: config["api.access"], channel, devnetService } };
}
