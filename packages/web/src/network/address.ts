/**
 * A page of a channel has its path and query in the URL's fragment, as in `/#CHAIN_ID/orders?status=PLACED`.
 * A browser never sends the fragment, so a reload, a bookmark or a new tab tells the main-chain node nothing.
 */
import { type Chain, currentChain, savedChannels, selectChain, servedChain } from "./chains.ts";

const CHANNEL_FRAGMENT = /^#([^/]+-[0-9a-f]{16})(\/.*)?$/;

function parseFragment(): { readonly chainId: string; readonly path: string } | undefined {
  const [, chainId, path = "/"] = CHANNEL_FRAGMENT.exec(location.hash) ?? [];
  return chainId === undefined ? undefined : { chainId, path };
}

/** The full URL of a page on a chain. */
export function addressOn({ channel, trusted }: Chain, path: string): string {
  return channel === undefined ? location.origin + path : `${location.origin}/#${trusted.chainId}${path}`;
}

/** The current page's URL as it would be on the main chain. Read it instead of `location`. */
export function currentAddress(): URL {
  const fragment = parseFragment();
  return new URL(fragment === undefined ? location.href : location.origin + fragment.path);
}

/** Opens a page of the current chain that may be a separate document, such as a passport. */
export function openPage(path: string): void {
  location.assign(addressOn(currentChain(), path));
}

function replaceAddress(path: string): void {
  history.replaceState(null, "", addressOn(currentChain(), path));
}

/** Selects the chain that the URL names, and reloads the app whenever the URL names another one. */
export function selectChainOfAddress(): void {
  const named = parseFragment()?.chainId;
  const served = servedChain();
  const chain = [served, ...savedChannels()].find((it) => it.channel && it.trusted.chainId === named);
  selectChain(chain ?? served);
  const { pathname, search, hash } = currentAddress();
  // The path of an unknown channel is dropped, because its page would ask this node for the channel's records.
  replaceAddress(named !== undefined && chain === undefined ? "/channels" : pathname + search + hash);
  const shown = parseFragment()?.chainId;
  addEventListener("popstate", () => {
    if (parseFragment()?.chainId !== shown) location.reload();
  });
}
