import { Menu, X } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { LocationProvider, useLocation } from "preact-iso";
import { AccountMenu } from "../account/account-menu.tsx";
import { UnreadLink } from "../domains/messages/unread-link.tsx";
import { isInChannel } from "../network/chains.ts";
import { isAppOutdated, isConnected } from "../network/updates.ts";
import { Notice } from "../ui/notice.tsx";
import { ThemeButton } from "../ui/theme.tsx";
import { Toasts } from "../ui/toasts.tsx";
import { InboxLink } from "../views/inbox-link.tsx";
import { AccountNotices } from "./account-notices.tsx";
import { ActionDialog } from "./action-dialog.tsx";
import { ChainSwitcher } from "./chain-switcher.tsx";
import { ChannelLocation } from "./channel-location.tsx";
import { AccountTabs, Footer, Navigation, useTraits } from "./navigation.tsx";
import { Pages } from "./pages.tsx";
import { SearchButton } from "./search-button.tsx";
import "./shell.css";

/** The passport and the API are separate documents, so the browser must load their links. */
const APP_PATHS = /^\/(?!p\/|v1\/)/;

function Shell() {
  const { path } = useLocation();
  const traits = useTraits();
  const [isMenuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const previousPath = useRef(path);
  // A screen reader starts at the new page, as it would after a full page load.
  useEffect(() => {
    if (previousPath.current !== path) main.current?.focus({ preventScroll: true });
    previousPath.current = path;
    setMenuOpen(false);
  }, [path]);
  return (
    <div class={isInChannel() ? "shell in-channel" : "shell"}>
      <header class="top-bar">
        <button type="button" class="button skip-link" onClick={() => main.current?.focus()}>
          Skip to content
        </button>
        <button
          type="button"
          class="button button-quiet menu-button"
          aria-label="Menu"
          aria-controls="navigation"
          aria-expanded={isMenuOpen}
          onClick={() => setMenuOpen(!isMenuOpen)}
        >
          {isMenuOpen ? <X size={20} /> : <Menu size={20} />}
        </button>
        <a class="brand" href={traits.includes("home") ? "/home" : "/"}>
          <span>Touchmark</span>
        </a>
        <ChainSwitcher />
        <span class="top-bar-space" />
        {traits.includes("participant") && <SearchButton traits={traits} />}
        <ThemeButton />
        {traits.includes("participant") && <UnreadLink />}
        {traits.includes("participant") && <InboxLink />}
        <AccountMenu />
      </header>
      <Navigation isOpen={isMenuOpen} traits={traits} />
      <div class="page-area" inert={isMenuOpen}>
        <AccountTabs traits={traits} />
        <main ref={main} tabIndex={-1}>
          <div class="content stack">
            {!isConnected.value && (
              <Notice tone="warning" title="The server is not answering">
                This page may be out of date. It updates when the server is back.
              </Notice>
            )}
            {isAppOutdated.value && (
              <Notice tone="warning" title="This app is older than the network">
                The server reports a later ledger version, so pages may be incomplete. Reload the page. If
                this notice stays, ask the site's operator to install the current release.
              </Notice>
            )}
            <AccountNotices />
            <div>
              <Pages />
            </div>
          </div>
        </main>
        <Footer traits={traits} />
      </div>
      <ActionDialog />
      <Toasts />
    </div>
  );
}

export function App() {
  if (isInChannel()) {
    return (
      <ChannelLocation>
        <Shell />
      </ChannelLocation>
    );
  }
  return (
    <LocationProvider scope={APP_PATHS}>
      <Shell />
    </LocationProvider>
  );
}
