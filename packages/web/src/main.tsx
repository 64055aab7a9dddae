import "./styles/font.css";
import "./styles/base.css";
import "./styles/components.css";
import { setNotation } from "@touchmark/client/text";
import { render } from "preact";
import { currentClient, loadAccount } from "./account/account.ts";
import { registerDomains } from "./declarations/registry.ts";
import { addDevnetChannels } from "./domains/channels/devnet-channels.ts";
import { DOMAINS } from "./domains.ts";
import { selectChainOfAddress } from "./network/address.ts";
import { isInChannel, watchSavedChannels } from "./network/chains.ts";
import { loadNetwork } from "./network/network.ts";
import { watchLedger } from "./network/updates.ts";
import { App } from "./shell/app.tsx";
import { keepLinksInChannel } from "./shell/channel-location.tsx";
import { waitForDevnet } from "./shell/devnet-startup.tsx";
import { watchDomains } from "./shell/watch-domains.ts";
import { PAGE_NOTATION } from "./ui/notation.ts";
import { ErrorNotice } from "./ui/states.tsx";
import { applyTheme } from "./ui/theme.tsx";

async function start(root: Element): Promise<void> {
  try {
    applyTheme();
    setNotation(PAGE_NOTATION);
    await loadNetwork();
    await waitForDevnet(root);
    registerDomains(DOMAINS);
    watchSavedChannels();
    // The main chain's pages must work while the devnet's channel is still starting.
    await addDevnetChannels().catch(() => undefined);
    selectChainOfAddress();
    if (isInChannel()) keepLinksInChannel();
    await loadAccount();
    await watchDomains();
    watchLedger(() => currentClient().api);
    render(<App />, root);
  } catch (error) {
    render(
      <main class="content">
        <ErrorNotice error={error} onRetry={() => location.reload()} />
      </main>,
      root,
    );
  }
}

void start(document.getElementById("root") ?? document.body);
