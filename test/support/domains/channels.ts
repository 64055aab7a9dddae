import { op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { DAY, Duration, ID_BYTES, idToText, toId, ZERO_DIGEST } from "@touchmark/core";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

/** Cy registers a channel that never starts. */
async function addRecords({ send, order }: RecordWriter): Promise<void> {
  const terms = { arbiter: order.terms.arbiter, anchorTimeout: Duration.of(DAY), currencies: [] };
  const validators = [signerOf(newKey()).publicKey];
  const registration = { name: "parts", genesis: ZERO_DIGEST, validators, ...terms };
  await send("cy", op("channel.register", { registration }));
}

export const channelsEndToEnd: EndToEndDomain = {
  pages: { cy: ["/channels"] },
  otherPages: ["/channels/:channel"],
  addRecords,
  publicLists: ["channels"],
  // A disclosure needs a running channel.
  emptyLists: { disclosures: idToText("dscl", toId("dscl", new Uint8Array(ID_BYTES))) },
  stateCases: {
    channels: {
      viewer: "cy",
      command: "channel",
      listFlags: "--all",
      list: "/channels",
      notReached: { "They need a second chain that is running.": ["OPEN", "CLOSING", "CLOSED", "SETTLED"] },
    },
  },
};
