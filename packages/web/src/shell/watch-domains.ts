import { readDisabledDomains } from "@touchmark/tasks/internal";
import { currentClient } from "../account/account.ts";
import { disabledDomains } from "../declarations/registry.ts";
import { ledgerRevision, refreshPages } from "../network/updates.ts";

/** A node that does not answer must not keep the page blank. */
const FIRST_READ_WAIT_MS = 5_000;

/**
 * Reads the chain's domains, and again after new blocks while they can change. The app offers
 * every domain until a read succeeds, which in a channel needs a sign-in.
 */
export async function watchDomains(): Promise<void> {
  let needsRead = true;
  const read = async (): Promise<void> => {
    if (!needsRead) return;
    needsRead = false;
    const disabled = await readDisabledDomains(currentClient().light).catch(() => undefined);
    if (disabled !== undefined && disabled.length !== disabledDomains.peek().length) {
      disabledDomains.value = disabled;
      refreshPages();
    }
    needsRead = disabled?.length !== 0;
  };
  const first = read();
  ledgerRevision.subscribe(() => void read());
  await Promise.race([first, new Promise((resolve) => setTimeout(resolve, FIRST_READ_WAIT_MS))]);
}
