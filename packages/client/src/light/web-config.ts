/** What a node or an integration server tells the pages that it serves. */
import { idSchema, optional, text, trailing, tuple, type ValueOf } from "@touchmark/core";
import { trustPoint, witnesses } from "@touchmark/light";
import { chainName, choice } from "@touchmark/state";

export const WEB_CONFIG_PATH = "/web.json";

const URL_BYTES_MAX = 512;

export const webConfig = tuple({
  /** A node sends the validators of the genesis. An integration server sends the newest set that it has verified. */
  trusted: trustPoint,
  access: choice(["public", "members"]),
  /** The name of the node's channel. Absent on the main chain. */
  channel: optional(chainName),
  /** The origin of the service that has a devnet's test keys. Absent on every other network. */
  devnetService: optional(text(1, URL_BYTES_MAX)),
  /** Present if a company's integration server hosts the app. `node` is the origin of the API. */
  hosted: trailing(
    tuple({
      node: text(1, URL_BYTES_MAX),
      /** The company whose staff sign in here. */
      signOnFor: optional(idSchema("acct")),
      /** The server that has the names of the company's staff. */
      names: optional(tuple({ participant: idSchema("acct"), url: text(1, URL_BYTES_MAX) })),
      /** N-163: the server's witnesses. The browser asks them only about a proof file. */
      witnesses: trailing(witnesses),
    }),
  ),
});
export type WebConfig = ValueOf<typeof webConfig>;
