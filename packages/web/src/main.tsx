import "./styles/font.css";
import "./styles/base.css";
import "./styles/components.css";
import { Api } from "@touchmark/client";
import { render } from "preact";
import { loadAccount } from "./account/account.ts";
import { loadNetwork } from "./network/network.ts";
import { watchLedger } from "./network/updates.ts";
import { App } from "./shell/app.tsx";
import { ErrorNotice } from "./ui/states.tsx";
import { applyTheme } from "./ui/theme.tsx";

async function start(root: Element): Promise<void> {
  try {
    applyTheme();
    await loadNetwork();
    await loadAccount();
    watchLedger(new Api({ url: location.origin }));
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
