/** Small parts that every page about the participant key uses. */
import { InputError } from "@touchmark/client";
import { KEY_FINGERPRINT_BYTES } from "@touchmark/state";
import type { ComponentChildren } from "preact";
import type { StoredKey } from "../../account/database.ts";
import { updateKey } from "../../account/stored-keys.ts";
import { signOnCompany } from "../../network/network.ts";
import { download } from "../../ui/download.ts";
import { TextField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";

/** A stolen backup can be attacked offline, so a short passphrase does not protect it. */
const PASSPHRASE_LENGTH_MIN = 12;
const FINGERPRINT_DIGITS = 2 * KEY_FINGERPRINT_BYTES;

/** Browsers offer WebCrypto only to pages that the network cannot alter. */
export function SecureContext({ children }: { readonly children: ComponentChildren }) {
  // An intruder on a server that acts for staff must not also get the keys that approve their requests.
  if (signOnCompany() !== undefined) {
    return (
      <Notice title="This site is only for company accounts">
        Never enter a key or its passphrase here. To approve requests or use your own key, ask your
        administrator for the address of the approvers' app.
      </Notice>
    );
  }
  if (isSecureContext) return <>{children}</>;
  return (
    <Notice tone="danger" title="Keys need a secure connection">
      This page was loaded without HTTPS, so others on the network could alter it and steal your key. Open the
      node's https:// address, or ask its operator for one. You can still browse public pages here.
    </Notice>
  );
}

/** The start of a public key, in groups that two people can read to each other. */
export function Fingerprint({ publicKey }: { readonly publicKey: string }) {
  return <code class="fingerprint">{publicKey.slice(0, FINGERPRINT_DIGITS).match(/.{4}/g)?.join(" ")}</code>;
}

/** A participant's name, reduced to characters that are safe in a file name. */
export function fileNameOf(name: string): string {
  return (
    name
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join("-") ?? "participant"
  );
}

/** The backup is a key file that the CLI can use too. */
export async function downloadBackup(stored: StoredKey): Promise<void> {
  download(`${fileNameOf(stored.name)}.json`, `${JSON.stringify(stored.file, undefined, 2)}\n`);
  await updateKey(stored, { hasBackup: true });
}

export interface NewPassphrase {
  readonly text: string;
  readonly repeated: string;
}

export function checkedPassphrase({ text, repeated }: NewPassphrase): string {
  if ([...text].length < PASSPHRASE_LENGTH_MIN) {
    throw new InputError("the passphrase is too short", `Use at least ${PASSPHRASE_LENGTH_MIN} characters.`);
  }
  if (text !== repeated) {
    throw new InputError("the two passphrases differ", "Type the same passphrase twice.");
  }
  return text;
}

interface PassphraseProps {
  readonly value: NewPassphrase;
  readonly onChange: (value: NewPassphrase) => void;
}

export function NewPassphraseFields({ value, onChange }: PassphraseProps) {
  const common = { type: "password", autoComplete: "new-password", required: true } as const;
  return (
    <div class="columns">
      <TextField
        {...common}
        label="Passphrase"
        hint={`At least ${PASSPHRASE_LENGTH_MIN} characters. Nobody can reset it.`}
        value={value.text}
        onChange={(text) => onChange({ ...value, text })}
      />
      <TextField
        {...common}
        label="Repeat the passphrase"
        value={value.repeated}
        onChange={(repeated) => onChange({ ...value, repeated })}
      />
    </div>
  );
}

export function PassphraseField({ value, onChange }: PassphraseProps) {
  return (
    <TextField
      label="Passphrase"
      type="password"
      autoComplete="current-password"
      required
      value={value.text}
      onChange={(text) => onChange({ ...value, text })}
    />
  );
}

/** A dishonest server can have another registrar send the code, so the user compares the names. */
export function codeHint(email: string, registrar: string): string {
  return `We sent it to ${email}. Enter it only if the email names “${registrar}”.`;
}

/** A recovery replaces the key, but cancels nothing that a thief signed. */
export function TheftAdvice() {
  return (
    <p class="muted small">
      The ledger still collects debts that a thief accepted with your old key. After a recovery, open your{" "}
      <a href="/lists/invoices?role=debtor">invoices to pay</a>, and enter the date of the theft. If a
      creditor does not waive a false invoice, ask a registrar for a new account. Transfer your money, goods
      and designs to it, and tell your customers to use it.
    </p>
  );
}
