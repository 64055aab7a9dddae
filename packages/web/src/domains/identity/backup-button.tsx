import { encryptKeyFile } from "@touchmark/client/keys";
import { Download } from "lucide-preact";
import { useState } from "preact/hooks";
import type { StoredKey } from "../../account/database.ts";
import { unlockMethodsOf, unlockStoredKey, updateKey } from "../../account/stored-keys.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { checkedPassphrase, downloadBackup, NewPassphraseFields } from "./key-parts.tsx";

/** A key that has only a passkey first gets a passphrase, because the backup must work without the passkey. */
export function BackupButton({ stored }: { readonly stored: StoredKey }) {
  const [isOpen, setOpen] = useState(false);
  const [passphrase, setPassphrase] = useState({ text: "", repeated: "" });
  const close = (): void => {
    setOpen(false);
    setPassphrase({ text: "", repeated: "" });
  };
  const create = async (): Promise<void> => {
    const checked = checkedPassphrase(passphrase);
    const secret = await unlockStoredKey(stored, undefined);
    const file = await encryptKeyFile(secret, checked);
    await updateKey(stored, { file });
    await downloadBackup({ ...stored, file });
    close();
  };
  return (
    <>
      <Button
        icon={Download}
        onClick={() => (unlockMethodsOf(stored).hasPassphrase ? downloadBackup(stored) : setOpen(true))}
      >
        Download a backup
      </Button>
      {isOpen && (
        <Dialog title="Back up your key" onClose={close}>
          <Form submitLabel="Download the backup" busyLabel="Working…" onCancel={close} onSubmit={create}>
            <p class="muted">
              The file and its passphrase sign you in if you lose your passkey. Your device will ask for the
              passkey.
            </p>
            <NewPassphraseFields value={passphrase} onChange={setPassphrase} />
          </Form>
        </Dialog>
      )}
    </>
  );
}
