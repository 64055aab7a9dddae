import { publicKeyOfFile } from "@touchmark/client/keys";
import { idToText } from "@touchmark/core";
import { useLocation } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { findHolder, nameOfHolder } from "../../account/connection.ts";
import { saveKey, storedKey } from "../../account/stored-keys.ts";
import { useBackupFields } from "./backup-fields.tsx";
import { SessionForm } from "./session-form.tsx";

export function RestoreForm({ onDone }: { readonly onDone: () => void }) {
  const client = useClient();
  const { route } = useLocation();
  const backup = useBackupFields();
  const restore = async () => {
    const { file, unlocked } = await backup.unlock();
    const holder = await findHolder(client, publicKeyOfFile(file));
    const known = storedKey(file.publicKey);
    const name = holder?.record.name ?? known?.name ?? (holder && nameOfHolder(holder)) ?? "New participant";
    const restored = { file, name, participant: holder && idToText("acct", holder.id), hasBackup: true };
    await saveKey(restored);
    if (holder !== undefined) return { stored: { ...known, ...restored }, unlocked };
    route("/join");
    return undefined;
  };
  return (
    <SessionForm stored={restore} onDone={onDone} submitLabel="Restore and sign in">
      {backup.fields}
    </SessionForm>
  );
}
