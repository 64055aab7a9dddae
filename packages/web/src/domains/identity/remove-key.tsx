import { Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { useConnection } from "../../account/account.ts";
import type { StoredKey } from "../../account/database.ts";
import { signOutAndRemove } from "../../account/sessions.ts";
import { removeKey } from "../../account/stored-keys.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Checkbox } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { BackupButton } from "./backup-button.tsx";

export function RemoveKeyButton({ stored }: { readonly stored: StoredKey }) {
  const connection = useConnection();
  const [isOpen, setOpen] = useState(false);
  const [isSure, setSure] = useState(false);
  const close = (): void => {
    setOpen(false);
    setSure(false);
  };
  const remove = (): Promise<void> => {
    close();
    const isCurrent =
      connection?.key.kind === "stored" && connection.key.file.publicKey === stored.file.publicKey;
    return isCurrent ? signOutAndRemove(connection, stored) : removeKey(stored);
  };
  return (
    <>
      <Button variant="quiet" icon={Trash2} onClick={() => setOpen(true)}>
        Remove from this browser
      </Button>
      {isOpen && (
        <Dialog title={`Remove the key of ${stored.name}?`} onClose={close}>
          <div>
            <BackupButton stored={stored} />
          </div>
          <Form submitLabel="Remove the key" variant="danger" onCancel={close} onSubmit={remove}>
            <p>
              You will need your passkey, or the backup and its passphrase, to sign in again. The backup does
              not contain unfinished tasks, so finish them first. Machine keys and chips stay in this browser
              until you clear its data.
            </p>
            <Checkbox
              label="I have a passkey or a backup, or no longer need this key"
              required
              value={isSure}
              onChange={setSure}
            />
          </Form>
        </Dialog>
      )}
    </>
  );
}
