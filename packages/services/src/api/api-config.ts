import { splitList } from "@touchmark/node/config/config";
import type { OpenedHome } from "@touchmark/node/config/home";
import { thresholdsOf } from "@touchmark/node/storage/disk-space";
import { fileSettingsOf } from "../files/file-settings.ts";
import { messageSettingsOf } from "../messages/message-service.ts";
import type { ApiConfig } from "./api-thread.ts";
import { webSettingsOf } from "./http/web-app.ts";
import { reloadableSettingsOf } from "./node-link.ts";

/** The settings of the API that come from a node's home. */
export function apiConfigOf(home: OpenedHome): Omit<ApiConfig, "finalHeight"> {
  const { paths, config, genesis, secrets, encryptionKeys } = home;
  return {
    path: paths.chain,
    api: { host: config["api.host"], port: config["api.port"] },
    metrics: { host: config["metrics.host"], port: config["metrics.port"] },
    index: config["index.enabled"]
      ? {
          path: paths.index,
          url: config["index.url"],
          chainId: genesis.chainId,
          freeBytesMin: thresholdsOf(config).reserve.bytes,
        }
      : undefined,
    access: config["api.access"],
    anchorTimeout: genesis.channel?.anchorTimeout,
    hasConsensusFork: config["consensus.protocol"] !== "",
    ledger: { chainId: genesis.chainId, ...secrets },
    encryptionKeys,
    files: fileSettingsOf({ paths, config, genesis }),
    messages: messageSettingsOf({ paths, config }),
    web: webSettingsOf({ config, genesis, paths }),
    ...reloadableSettingsOf(home),
    origins: splitList(config["api.cors-origins"]),
  };
}
