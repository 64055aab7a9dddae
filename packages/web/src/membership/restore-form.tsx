import {
  encryptKeyFile,
  InputError,
  idToText,
  isKeyFileEncrypted,
  KEY_FILE_BYTES_MAX,
  type KeyFile,
  parseKeyFile,
  publicKeyOfFile,
  shortId,
  signerOf,
} from "@touchmark/client";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useClient } from "../account/account.ts";
import { findHolder } from "../account/connection.ts";
import { saveKey, storedKey, unlockKey } from "../account/stored-keys.ts";
import { FileField } from "../ui/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { checkedPassphrase, NewPassphraseFields, PassphraseField } from "./key-parts.tsx";
import { SessionForm } from "./session-form.tsx";

const NOT_A_KEY = "This is not a Touchmark key file.";

export function RestoreForm({ onDone }: { readonly onDone: () => void }) {
  const client = useClient();
  const { route } = useLocation();
  const [file, setFile] = useState<KeyFile | "invalid" | undefined>(undefined);
  const [passphrase, setPassphrase] = useState({ text: "", repeated: "" });
  const choose = async ([chosen]: readonly File[]): Promise<void> => {
    const text = chosen !== undefined && chosen.size <= KEY_FILE_BYTES_MAX ? await chosen.text() : "";
    setFile(chosen && (parseKeyFile(text) ?? "invalid"));
  };
  const restore = async () => {
    if (typeof file !== "object")
      throw new InputError(
        "the file is damaged, or is not a key file",
        "Choose another copy of your backup.",
      );
    // N-263: decrypting first stops a damaged file from replacing a good key.
    const secret = await unlockKey(file, passphrase.text);
    const encrypted = isKeyFileEncrypted(file)
      ? file
      : await encryptKeyFile(secret, checkedPassphrase(passphrase));
    const holder = await findHolder(client, publicKeyOfFile(file));
    const known = storedKey(file.publicKey);
    const name =
      (holder && (holder.record.name ?? shortId("acct", holder.id))) ?? known?.name ?? "New participant";
    const restored = {
      file: encrypted,
      name,
      participant: holder && idToText("acct", holder.id),
      hasBackup: true,
    };
    await saveKey(restored);
    if (holder !== undefined) return { stored: { ...known, ...restored }, unlocked: signerOf(secret) };
    route("/join");
    return undefined;
  };
  const isPlain = typeof file === "object" && !isKeyFileEncrypted(file);
  return (
    <SessionForm stored={restore} onDone={onDone} submitLabel="Restore and sign in">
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
    </SessionForm>
  );
}
