/** Connects the file and message services to the chain database and to the consensus thread. */
import { concatBytes, digestSchema, encode, must } from "@touchmark/core";
import { files, SINGLETON_KEY, storedFiles, validatorSet } from "@touchmark/state";
import type { ChainReader } from "../execution/chain-reader.ts";
import type { FileLedger, FileNetwork } from "../files/ports.ts";
import type { FinalityTracker } from "./finality-tracker.ts";
import type { ApiRequestName, NodeLink } from "./node-link.ts";
import { entryPage } from "./state-queries.ts";

/** W-3: A key of `storedFiles` is the array [digest, size]. This byte is the header of a two-element array. */
const STORED_KEY_PREFIX = Uint8Array.of(0x92);
const PAGE_SIZE = 256;
/** Well below the timeout of the peer request that waits. */
const HEIGHT_WAIT_MS = 2_000;

export function fileLedgerOf(chain: ChainReader, finality: FinalityTracker): FileLedger {
  const { view } = chain;
  return {
    get finalHeight() {
      return finality.finalHeight;
    },
    waitForHeight: (height) => finality.waitForHeight(height, HEIGHT_WAIT_MS),
    contentOf(id) {
      const record = view.get(files, id);
      return record?.status === "LIVE" ? record : undefined;
    },
    isRegistered: (content) => view.get(storedFiles, content) !== undefined,
    async *pages(digest) {
      const prefix = digest && { keyPrefix: concatBytes(STORED_KEY_PREFIX, encode(digestSchema, digest)) };
      let after: string | undefined;
      do {
        const page = await entryPage(chain, storedFiles, { after, limit: PAGE_SIZE, ...prefix });
        yield page.items.map((it) => it.id);
        after = page.next;
      } while (after !== undefined);
    },
    validators: () => must(view.get(validatorSet, SINGLETON_KEY), "L-19: the validator set").current,
  };
}

export function networkOf(link: NodeLink, name: ApiRequestName): FileNetwork {
  return {
    peers: async () => (await link.peers()).peers.map((it) => it.key),
    request: (to, body) => link.requestPeer(to, name, body),
    async status() {
      const { isValidator, finalHeight, networkHeight } = await link.status();
      return { isValidator, isCaughtUp: networkHeight !== undefined && finalHeight >= networkHeight };
    },
  };
}
