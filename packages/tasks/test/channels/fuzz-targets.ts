import { genesisSchema } from "@touchmark/state";
import { jsonFile, randomJson, type Target } from "../../../../test/support/fuzz/target.ts";
import { offlineClient } from "../../../../test/support/offline-client.ts";
import { parseInvitation } from "../../src/domains/channels/invitation.ts";
import { requestFile, verifyChannelRequest } from "../../src/domains/channels/request.ts";

const client = offlineClient();

export const CHANNEL_TARGETS: readonly Target[] = [
  jsonFile(
    "invitation",
    (prng) => ({ genesis: randomJson(prng, genesisSchema), envelopes: [] }),
    parseInvitation,
  ),
  jsonFile(
    "channel-request",
    (prng) => randomJson(prng, requestFile),
    (json) => verifyChannelRequest(client, "a", json),
  ),
];
