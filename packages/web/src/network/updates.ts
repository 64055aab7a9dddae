import { signal } from "@preact/signals";
import { type Api, ApiError } from "@touchmark/client";

/** Every live page reads its records again after a new block, so a busy chain must not cause more than this. */
const POLL_MS = 2_000;

/** Changes when the ledger may have changed. */
export const ledgerRevision = signal(0);
/** False while the node does not answer. */
export const isConnected = signal(true);
/** N-378: true while the node reports a later ledger version than this app has. */
export const isAppOutdated = signal(false);

export function refreshPages(): void {
  ledgerRevision.value++;
}

const UNAUTHORIZED = 401;

/**
 * Reads the node's final height, or returns undefined if the node does not answer. A channel's node answers a
 * visitor but shows it no block, which counts as height 0.
 */
async function readHeight(api: Api): Promise<number | undefined> {
  try {
    return (await api.status()).finalHeight;
  } catch (error) {
    return error instanceof ApiError && error.status === UNAUTHORIZED ? 0 : undefined;
  }
}

/** Polls for new blocks while the tab is visible. */
export function watchLedger(apiNow: () => Api): void {
  let height: number | undefined;
  const poll = async (): Promise<void> => {
    if (!document.hidden) {
      const api = apiNow();
      const latest = await readHeight(api);
      isAppOutdated.value = api.isAhead;

      const isNew =
        latest !== undefined && (!isConnected.value || (height !== undefined && latest !== height));
      isConnected.value = latest !== undefined;
      height = latest;
      if (isNew) refreshPages();
    }
    setTimeout(poll, POLL_MS);
  };
  void poll();
}
