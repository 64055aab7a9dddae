import { publicKeyOfFile } from "@touchmark/client/keys";
import { bytesToHex } from "@touchmark/core";
import { keys, participants } from "@touchmark/state";
import { useLocation } from "preact-iso";
import { useClient } from "../../account/account.ts";
import type { StoredKey } from "../../account/database.ts";
import { isApplicant, storedKeys } from "../../account/stored-keys.ts";
import { currentAddress } from "../../network/address.ts";
import { isInChannel } from "../../network/chains.ts";
import { signOnCompany } from "../../network/network.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { Card } from "../../ui/card.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { ChannelSignIn } from "./channel-sign-in.tsx";
import { CompanySignIn } from "./company-sign-in.tsx";
import { SecureContext } from "./key-parts.tsx";
import { PasskeySignIn } from "./passkey-controls.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { RestoreForm } from "./restore-form.tsx";
import { SessionForm } from "./session-form.tsx";

const KEY_NOTES = {
  Old: "Keep it until you have renewed the key shares of your files, and replaced it in your channels.",
  New: "Keep it. It works when two registrars have agreed to the recovery, and the waiting period is over.",
  Unregistered:
    "If you asked for a recovery or started to replace your key with this one, keep it. That can still take effect.",
};

/** A path of this app. A second slash or a backslash would name another host. */
const APP_PATH = /^\/(?![/\\])[!-~]*$/;

/** During and after a rotation, the browser has several keys of a participant. The ledger says which one works. */
function StoredKeyCard({ stored, onDone }: { readonly stored: StoredKey; readonly onDone: () => void }) {
  const client = useClient();
  const { file, name } = stored;
  const readStatus = async () => {
    const use = await client.get(keys, publicKeyOfFile(file));
    if (use?.kind !== "participant") return "Unregistered";
    const { key, recovery } = await client.require(participants, use.id);
    if (recovery !== undefined && bytesToHex(recovery.key) === file.publicKey) return "New";
    return bytesToHex(key) === file.publicKey ? undefined : "Old";
  };
  const status = valueOfLoad(useLoad(readStatus, [client, file.publicKey]));
  return (
    <Card
      title={status === undefined ? `Continue as ${name}` : `${status} key of ${name}`}
      description="The key is in this browser."
      actions={<RemoveKeyButton stored={stored} />}
    >
      {status === undefined ? <SessionForm stored={stored} onDone={onDone} /> : <p>{KEY_NOTES[status]}</p>}
    </Card>
  );
}

export function SignInPage() {
  const { path, query, route } = useLocation();
  const next = (query["next"] ?? "") + currentAddress().hash;
  const open = (page: string) => route(APP_PATH.test(page) ? page : "/home");
  const leave = () => open(next);
  // In a channel, this page also stands in for the page that a visitor asked for.
  if (isInChannel()) return <ChannelSignIn onDone={() => path === "/sign-in" && leave()} />;
  const registered = storedKeys.value.filter((it) => !isApplicant(it));
  const isApplying = registered.length < storedKeys.value.length;
  return (
    <Page narrow title="Sign in">
      {signOnCompany() && <CompanySignIn next={next} onDone={open} />}
      <SecureContext>
        {isApplying && (
          <Notice>
            This browser has an application. <a href="/join">See its status</a>.
          </Notice>
        )}
        <Card key="passkey" title="Passkey">
          <PasskeySignIn onDone={leave} />
        </Card>
        {registered.map((stored) => (
          <StoredKeyCard key={stored.file.publicKey} stored={stored} onDone={leave} />
        ))}
        <Card key="restore" title="Restore a backup">
          <RestoreForm onDone={leave} />
        </Card>
        <p class="muted small">
          New here? <a href="/join">Create an account</a>. If you have lost your passkey and your backup,{" "}
          <a href="/recover">recover your account</a>.
        </p>
      </SecureContext>
    </Page>
  );
}
