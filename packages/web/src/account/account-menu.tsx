/** The right-hand end of the header: the devnet switcher, and the account menu or the links to sign in. */
import { CircleUser, LogOut, Settings, Store, Wallet } from "lucide-preact";
import { useId, useRef } from "preact/hooks";
import { useLocation } from "preact-iso";
import { currentChain, isInChannel } from "../network/chains.ts";
import { ButtonLink } from "../ui/button.tsx";
import { humanize } from "../ui/text.ts";
import { showToast } from "../ui/toasts.tsx";
import { actAs, type Me, switchTo, useConnection, useMe } from "./account.ts";
import { type Connection, connect } from "./connection.ts";
import { devnetParticipants } from "./devnet-participants.ts";

import { isApplicant, signInOf, storedKey, storedKeys } from "./stored-keys.ts";
import "./account-menu.css";

function ParticipantGroup({ label, isMain }: { readonly label: string; readonly isMain: boolean }) {
  const participants = devnetParticipants.value.filter((it) => it.isMain === isMain);
  return (
    <optgroup label={label}>
      {participants.map(({ name, about }) => (
        <option key={name} value={name}>
          {name} · {about}
        </option>
      ))}
    </optgroup>
  );
}

/** It has no participants to list on any other network. */
function DevnetSwitcher() {
  const key = useConnection()?.key;
  const { route } = useLocation();
  const choose = async (value: string): Promise<void> => {
    const stored = storedKey(value);
    if (stored === undefined) return await actAs(value);
    const { session } = signInOf(stored, currentChain());
    switchTo(session && (await connect({ kind: "stored", file: stored.file })));
    if (session === undefined) route(isApplicant(stored) && !isInChannel() ? "/join" : "/sign-in");
  };
  const fail = () => showToast("The participant could not be loaded. Try again.", "danger");
  return (
    <select
      class="input devnet-switcher"
      aria-label="Act as"
      title="Devnet only: act as a test participant"
      value={key?.kind === "stored" ? key.file.publicKey : (key?.name ?? "")}
      onChange={(event) => void choose(event.currentTarget.value).catch(fail)}
    >
      <option value="">Act as…</option>
      {storedKeys.value.length > 0 && (
        <optgroup label="Keys in this browser">
          {storedKeys.value.map(({ file, name }) => (
            <option key={file.publicKey} value={file.publicKey}>
              {name}
            </option>
          ))}
        </optgroup>
      )}
      <ParticipantGroup label="People of the demo" isMain />
      <ParticipantGroup label="Other test participants" isMain={false} />
    </select>
  );
}

/** It also signs out at the provider, which would otherwise sign in the next person at this browser. */
async function signOutOfCompany(): Promise<void> {
  const { endSignOn } = await import("./sign-on.ts");
  const url = await endSignOn().catch(() =>
    showToast("The server did not answer. Also sign out of your company's directory.", "warning"),
  );
  switchTo(undefined);
  if (typeof url === "string") location.assign(url);
}

function Menu({ me, connection }: { readonly me: Me; readonly connection: Connection }) {
  const id = useId();
  const menu = useRef<HTMLDivElement>(null);
  const { name, roles } = connection.key.kind === "device" ? connection.key : me;

  const hide = () => menu.current?.hidePopover();
  const leave = async (): Promise<void> => {
    hide();
    if (connection.key.kind === "device") return await signOutOfCompany();

    const stored = connection.key.kind === "stored" ? storedKey(connection.key.file.publicKey) : undefined;
    if (stored === undefined) {
      switchTo(undefined);
    } else {
      const { signOut: signOutStoredKey } = await import("./sessions.ts");
      await signOutStoredKey(connection, stored);
    }
  };

  return (
    <>
      <button type="button" class="account-button" popoverTarget={id} aria-label={`Account menu for ${name}`}>
        <span aria-hidden="true">{[...name][0]?.toUpperCase()}</span>
      </button>
      <div ref={menu} id={id} popover="auto" class="account-menu">
        <div>
          <strong>
            <bdi>{name}</bdi>
          </strong>
          <p class="muted small">{roles.map(humanize).join(", ") || "Customer"}</p>
        </div>
        <a href="/account" onClick={hide}>
          <Settings size={16} /> Account and security
        </a>
        <a href="/balances" onClick={hide}>
          <Wallet size={16} /> Money
        </a>
        {me.isVerified && (
          <a href={`/participants/${me.idText}`} onClick={hide}>
            <Store size={16} /> Public profile
          </a>
        )}
        <button type="button" onClick={leave}>
          <LogOut size={16} /> Sign out
        </button>
      </div>
    </>
  );
}

export function AccountMenu() {
  const me = useMe();
  const connection = useConnection();
  return (
    <div class="account-controls">
      {devnetParticipants.value.length > 0 && <DevnetSwitcher />}
      {me && connection && <Menu me={me} connection={connection} />}
      {/* In a channel, every page of a visitor is the sign-in page. */}
      {me === undefined && !isInChannel() && (
        <>
          <ButtonLink icon={CircleUser} href="/sign-in">
            Sign in
          </ButtonLink>
          <span class="join-link">
            <ButtonLink variant="primary" href="/join">
              Join
            </ButtonLink>
          </span>
        </>
      )}
    </div>
  );
}
