/** Connects the file and message services to the chain database and to the consensus thread. */
import { concatBytes, type Digest, digestSchema, encode, type Id, must, Nanos } from "@touchmark/core";
import type { ApiRequestName } from "@touchmark/node/app/api-requests";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import {
  files,
  type Keyspace,
  SINGLETON_KEY,
  storedFiles,
  uploadStage,
  validatorSet,
} from "@touchmark/state";
import { nameOf } from "../files/content.ts";
import type { FileLedger, FileNetwork } from "../files/ports.ts";
import type { FinalityTracker } from "./finality-tracker.ts";
import type { NodeLink } from "./node-link.ts";
import { entryPage } from "./state-queries.ts";

/** W-3: A key of `storedFiles` is the array [digest, size]. This byte is the header of a two-element array. */
const STORED_KEY_PREFIX = Uint8Array.of(0x92);
const PAGE_SIZE = 256;
/** Well below the timeout of the peer request that waits. */
const HEIGHT_WAIT_MS = 2_000;

async function* pagesOf<K, V>(chain: ChainReader, space: Keyspace<K, V>, keyPrefix?: Uint8Array) {
  let after: string | undefined;
  do {
    const page = await entryPage(chain, space, { after, limit: PAGE_SIZE, ...(keyPrefix && { keyPrefix }) });
    yield page.items;
    after = page.next;
  } while (after !== undefined);
}

export async function* registeredContents(chain: ChainReader, digest: Digest | undefined) {
  const prefix = digest && concatBytes(STORED_KEY_PREFIX, encode(digestSchema, digest));
  for await (const page of pagesOf(chain, storedFiles, prefix)) yield page.map((it) => it.id);
}

export function fileLedgerOf(chain: ChainReader, finality: FinalityTracker, link: NodeLink): FileLedger {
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
    pages: (digest) => registeredContents(chain, digest),
    async reportMissing(names) {
      const { horizon = Nanos.min } = finality;
      let largest: { id: Id<"file">; size: number }[] = [];
      for await (const page of pagesOf(chain, files)) {
        for (const { id, record } of page) {
          if (names.has(nameOf(record)) && uploadStage(view, record, horizon) === "overdue") {
            largest.push({ id, size: record.size });
          }
        }
        largest = largest.sort((a, b) => b.size - a.size).slice(0, PAGE_SIZE);
      }
      link.reportMissingFiles(largest.map((it) => it.id));
    },
    validators: () => must(view.get(validatorSet, SINGLETON_KEY), "L-19: the validator set").current,
  };
}

export function networkOf(link: NodeLink, name: ApiRequestName): FileNetwork {
  return {
    peers: async () => (await link.view()).peers.peers.map((it) => it.key),
    request: (to, body) => link.requestPeer(to, name, body),
    async status() {
      const { isValidator, finalHeight, networkHeight } = (await link.view()).status;
      return { isValidator, isCaughtUp: networkHeight !== undefined && finalHeight >= networkHeight };
    },
  };
}
