import { isIP } from "node:net";
import { apiUrlPath } from "@touchmark/client/native";
import { splitList } from "@touchmark/node/config/config";
import { type OpenedHome, toHomeError } from "@touchmark/node/config/home";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";

const LOOPBACK_OF_WILDCARD: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** Records the API's URL for the CLI. config.toml does not show it, because flags and variables override that file. */
export function publishApiUrl({ paths, config, tls }: OpenedHome): void {
  const listening = LOOPBACK_OF_WILDCARD[config["api.host"]] ?? config["api.host"];
  // A certificate is valid only for the node's published name.
  const host = (tls && splitList(config["api.hosts"])[0]) ?? listening;
  const url = `${tls ? "https" : "http"}://${isIP(host) === 6 ? `[${host}]` : host}:${config["api.port"]}`;
  try {
    writePrivateFile(apiUrlPath(paths.home), `${url}\n`);
  } catch (error) {
    throw toHomeError(error, paths.home);
  }
}
