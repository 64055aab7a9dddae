/** Routes a channel's pages by the URL's fragment. The pages use plain paths, as on the main chain. */
import { type ComponentChildren, options } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { LocationProvider } from "preact-iso";
import { addressOn, currentAddress } from "../network/address.ts";
import { currentChain } from "../network/chains.ts";

/**
 * Makes every link that starts with a slash point into the channel. Intercepting clicks would not be enough,
 * because a browser also requests a link that the user opens in a new tab, and may prefetch one.
 */
export function keepLinksInChannel(): void {
  const next = options.vnode;
  options.vnode = (vnode) => {
    const { type, props } = vnode;
    if (type === "a" && "href" in props && typeof props.href === "string" && props.href.startsWith("/")) {
      props.href = addressOn(currentChain(), props.href);
    }
    next?.(vnode);
  };
}

function readUrl(): string {
  const { pathname, search } = currentAddress();
  return pathname + search;
}

function route(path: string, replace = false): void {
  location[replace ? "replace" : "assign"](addressOn(currentChain(), path));
}

export function ChannelLocation({ children }: { readonly children: ComponentChildren }) {
  const [url, setUrl] = useState(readUrl);
  useEffect(() => {
    const follow = () => setUrl(readUrl());
    addEventListener("hashchange", follow);
    follow();
    return () => removeEventListener("hashchange", follow);
  }, []);
  const value = useMemo(() => {
    const { pathname, searchParams } = new URL(location.origin + url);
    const path = pathname.replace(/\/+$/, "") || "/";
    const query = Object.fromEntries(searchParams);
    return { url, path, query, route, back: () => history.back(), forward: () => history.forward() };
  }, [url]);
  useEffect(() => {
    scrollTo(0, 0);
  }, [value.path]);
  return <LocationProvider.ctx.Provider value={value}>{children}</LocationProvider.ctx.Provider>;
}
