import { InputError } from "@touchmark/client";
import type { TaskClient } from "@touchmark/tasks";
import { listPartners } from "@touchmark/tasks/internal/purchasing";
import { ActionButton } from "../account/action-button.tsx";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { Notice } from "../ui/notice.tsx";

/** OP-2: a page reads without the user's key, so it has only the partners' numbers until the user unlocks it. */
export function LockedPartnerNames({ onUnlock }: { readonly onUnlock: () => void }) {
  const unlock = async (client: TaskClient) => {
    if ((await listPartners(client, {})).isLocked) {
      throw new InputError(
        "your key cannot decrypt the names",
        "Ask your company to share its list of partners with you.",
      );
    }
    onUnlock();
  };
  return (
    <Notice>
      <div class="row">
        <p>Your partners' names are encrypted, so this page shows their numbers.</p>
        <ActionButton title="Show names" success="Decrypted the names." run={unlock}>
          Show names
        </ActionButton>
      </div>
    </Notice>
  );
}

/** For a page whose own read does not report whether the names are locked. */
export function PartnerNamesIfLocked({ onUnlock }: { readonly onUnlock: () => void }) {
  const load = useRead((client) => listPartners(client, {}));
  const reload = () => {
    load.reload();
    onUnlock();
  };
  return valueOfLoad(load)?.isLocked ? <LockedPartnerNames onUnlock={reload} /> : null;
}
