import { Coins } from "lucide-preact";
import type { Me } from "../../account/account.ts";
import { isInChannel } from "../../network/chains.ts";
import { callDevnet, isDevnet } from "../../network/devnet.ts";
import { refreshPages } from "../../network/updates.ts";
import { Button } from "../../ui/button.tsx";
import { useSubmit } from "../../ui/forms/use-submit.ts";
import { capitalize } from "../../ui/text.ts";
import { showToast } from "../../ui/toasts.tsx";

/** Only a devnet gives money away, and only on the main chain. */
export function TestMoneyButton({ me }: { readonly me: Me }) {
  const { submit, isBusy } = useSubmit(async () => {
    await callDevnet("POST", "/fund", { account: me.idText }).then(
      () => showToast("You received test money."),
      (error: Error) => showToast(`${capitalize(error.message)}.`, "danger"),
    );
    refreshPages();
  });
  if (!isDevnet() || isInChannel()) return null;
  return (
    <Button icon={Coins} onClick={submit}>
      {isBusy ? "Sending…" : "Get test money"}
    </Button>
  );
}
