import { signal } from "@preact/signals";
import type { Api } from "@touchmark/client";

/** Every live page reads its records again after a new block, so a busy chain must not cause more than this. */
const POLL_MS = 2_000;

/** Changes when the ledger may have changed. */
export const ledgerRevision = signal(0);
/** False while the node does not answer. */
export const isConnected = signal(true);

export function refreshPages(): void {
  ledgerRevision.value++;
}

/** Polls for new blocks while the tab is visible. */
export function watchLedger(api: Api): void {
  let height: number | undefined;
  const poll = async (): Promise<void> => {
    if (!document.hidden) {
      const latest = (await api.status().catch(() => undefined))?.finalHeight;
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
