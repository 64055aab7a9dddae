/** The `webhooks` section of the configuration file. */
import type { ConfigSection } from "@touchmark/client";
import { DAY, Duration, MILLISECOND, SECOND } from "@touchmark/core";
import { TargetPolicy } from "./targets.ts";

const RETRY_FOR_DEFAULT = Duration.of(3n * DAY);
const RETRY_FOR_MAX = Duration.of(365n * DAY);

export function readWebhookSettings(config: ConfigSection) {
  const origins = (config.texts("allowed-origins") ?? []).map((text) => {
    const url = URL.parse(text);
    if (url !== null && url.href === `${url.origin}/`) return url.origin;
    return config.fail("allowed-origins", `expected an origin such as http://erp.internal:8080, got ${text}`);
  });
  const retryFor = config.duration("retry-for", SECOND, RETRY_FOR_MAX) ?? RETRY_FOR_DEFAULT;
  return { policy: new TargetPolicy(origins), retryForMs: Number(retryFor / MILLISECOND) };
}
