import { Hourglass } from "lucide-preact";
import { render } from "preact";
import { callDevnet, isDevnet } from "../network/devnet.ts";
import { EmptyCard } from "../ui/states.tsx";

const POLL_MS = 1_000;

/** The nodes can run without the devnet's service, so a failed call must not block the app. */
async function isStarting(): Promise<boolean> {
  const status = await callDevnet<{ readonly isReady: boolean }>("GET", "/status").catch(() => undefined);
  return status?.isReady === false;
}

/** A devnet's node serves this app before the catalogue, the registrar and the bank that a purchase needs exist. */
export async function waitForDevnet(root: Element): Promise<void> {
  if (!isDevnet()) return;

  while (await isStarting()) {
    render(
      <main class="content">
        <EmptyCard icon={Hourglass} title="The test network is still starting">
          The terminal shows its progress. This page opens as soon as the network is ready.
        </EmptyCard>
      </main>,
      root,
    );
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
