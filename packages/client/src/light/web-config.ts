/** What a node tells the pages that it serves. */
import { optional, text, tuple, type ValueOf } from "@touchmark/core";
import { chainName, choice } from "@touchmark/state";
import { trustPoint } from "./trust-point.ts";

export const WEB_CONFIG_PATH = "/web.json";

const URL_BYTES_MAX = 64;

export const webConfig = tuple({
  /** The validators of the genesis. */
  trusted: trustPoint,
  access: choice(["public", "members"]),
  /** The name of the node's channel. Absent on the main chain. */
  channel: optional(chainName),
  /** The origin of the service that has a devnet's test keys. Absent on every other network. */
  devnetService: optional(text(1, URL_BYTES_MAX)),
});
export type WebConfig = ValueOf<typeof webConfig>;
