import { InputError } from "@touchmark/client";
import {
  encryptKeyFile,
  isKeyFileEncrypted,
  KEY_FILE_BYTES_MAX,
  type KeyFile,
  parseKeyFile,
  signerOf,
} from "@touchmark/client/keys";
import { useState } from "preact/hooks";
import { unlockKey } from "../../account/stored-keys.ts";
import { FileField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { checkedPassphrase, NewPassphraseFields, PassphraseField } from "./key-parts.tsx";

const NOT_A_KEY = "This is not a Touchmark key file.";

/** The fields for a backup and its passphrase. `unlock` returns the key, and an encrypted file to store. */
export function useBackupFields() {
  const [file, setFile] = useState<KeyFile | "invalid" | undefined>(undefined);
  const [passphrase, setPassphrase] = useState({ text: "", repeated: "" });
  const choose = async ([chosen]: readonly File[]): Promise<void> => {
    const text = chosen !== undefined && chosen.size <= KEY_FILE_BYTES_MAX ? await chosen.text() : "";
    setFile(chosen && (parseKeyFile(text) ?? "invalid"));
  };
  const unlock = async () => {
    if (typeof file !== "object") {
      throw new InputError(
        "the file is damaged, or is not a key file",
        "Choose another copy of your backup.",
      );
    }
    // Decrypting first stops a damaged file from replacing a good key.
    const secret = await unlockKey(file, passphrase.text, "Check it. If it is right, the backup is damaged.");
    const encrypted = isKeyFileEncrypted(file)
      ? file
      : await encryptKeyFile(secret, checkedPassphrase(passphrase));
    return { file: encrypted, unlocked: signerOf(secret) };
  };
  const isPlain = typeof file === "object" && !isKeyFileEncrypted(file);
  const fields = (
    <>
      <FileField
        label="Backup file"
        hint="A backup from this app, or a key file of the command-line tool. It is not uploaded."
        error={file === "invalid" ? NOT_A_KEY : undefined}
        accept=".json,application/json"
        required
        onChange={choose}
      />
      {isPlain && (
        <Notice tone="warning">
          This key file is not encrypted. Choose a passphrase to protect it in this browser.
        </Notice>
      )}
      {isPlain ? (
        <NewPassphraseFields value={passphrase} onChange={setPassphrase} />
      ) : (
        <PassphraseField value={passphrase} onChange={setPassphrase} />
      )}
    </>
  );
  return { fields, unlock };
}
