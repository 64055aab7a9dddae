/** The browser keeps the old and the new key, so one of them works wherever a rotation is interrupted. */
import { InputError } from "@touchmark/client";
import { type KeyFile, publicKeyOfFile } from "@touchmark/client/keys";
import { idToText } from "@touchmark/core";
import { keys } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { rotateKey } from "@touchmark/tasks/identity";
import { useLocation } from "preact-iso";
import { switchTo } from "../../account/account.ts";
import type { StoredKey } from "../../account/database.ts";
import { saveKey, updateSignIn } from "../../account/stored-keys.ts";
import { currentChain } from "../../network/chains.ts";
import { fileNameOf } from "./key-parts.tsx";
import { NewKeyButton } from "./new-key-button.tsx";

export function RotateKeyButton({ stored }: { readonly stored: StoredKey }) {
  const { route } = useLocation();
  const keep = async (client: TaskClient, file: KeyFile): Promise<void> => {
    if (file.publicKey === stored.file.publicKey) {
      throw new InputError("this is the backup of your current key", "Choose the file of the new key.");
    }
    // The task refuses a key that is in use, unless an earlier attempt has stored and registered it.
    if ((await client.get(keys, publicKeyOfFile(file))) !== undefined) return;
    const added = { file, name: stored.name, hasBackup: true };
    const participant = await client.me();
    await saveKey(added);
    await updateSignIn(added, currentChain(), { participant: idToText("acct", participant) });
  };
  const signInAgain = (): void => {
    // The browser now looks signed out, and the old secret still opens earlier messages.
    void updateSignIn(stored, currentChain(), {
      session: undefined,
      messageSecret: undefined,
      partnerKeys: undefined,
    });
    switchTo(undefined);
    route("/sign-in");
  };
  return (
    <NewKeyButton
      task={rotateKey}
      fileName={`${fileNameOf(stored.name)}-new.json`}
      note="The file is the backup of your new key. This browser keeps both keys, and you sign with the old key. Add a new passkey afterwards. Repeat this with the same file on each of your other chains."
      keep={keep}
      onDone={signInAgain}
    >
      Replace your key
    </NewKeyButton>
  );
}
