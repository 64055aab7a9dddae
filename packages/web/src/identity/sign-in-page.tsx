import { useLocation } from "preact-iso";
import { isApplicant, storedKeys } from "../account/stored-keys.ts";
import { currentAddress } from "../network/address.ts";
import { isInChannel } from "../network/chains.ts";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { ChannelSignIn } from "./channel-sign-in.tsx";
import { SecureContext } from "./key-parts.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { RestoreForm } from "./restore-form.tsx";
import { SessionForm } from "./session-form.tsx";

/** A path of this app. A second slash or a backslash would name another host. */
const APP_PATH = /^\/(?![/\\])[!-~]*$/;

export function SignInPage() {
  const { path, query, route } = useLocation();
  const next = query["next"] ?? "";
  const leave = () => route(APP_PATH.test(next) ? next + currentAddress().hash : "/inbox");
  // In a channel, this page also stands in for the page that a visitor asked for.
  if (isInChannel()) return <ChannelSignIn onDone={() => path === "/sign-in" && leave()} />;
  const registered = storedKeys.value.filter((it) => !isApplicant(it));
  const isApplying = registered.length < storedKeys.value.length;
  return (
    <Page
      narrow
      title="Sign in"
      description="Touchmark has no passwords on a server. You sign in with your own key."
    >
      <SecureContext>
        {isApplying && (
          <Notice>
            This browser has an application. <a href="/join">See its status</a>.
          </Notice>
        )}
        {registered.map((stored) => (
          <Card
            key={stored.file.publicKey}
            title={`Continue as ${stored.name}`}
            description="The key is in this browser."
            actions={<RemoveKeyButton stored={stored} />}
          >
            <SessionForm stored={stored} onDone={leave} />
          </Card>
        ))}
        <Card key="restore" title="Restore a backup">
          <RestoreForm onDone={leave} />
        </Card>
        <p class="muted small">
          New here? <a href="/join">Join the network</a>. If you have lost your key or passphrase, ask your
          registrar to recover your account.
        </p>
      </SecureContext>
    </Page>
  );
}
