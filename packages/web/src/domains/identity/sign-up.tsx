/** Creates an account in place, and signs in: an email code first, then a passkey or a passphrase. */
import { InputError } from "@touchmark/client";
import { encryptKeyFile, newKey, signerOf } from "@touchmark/client/keys";
import { equalBytes, idToText, type SecretKey } from "@touchmark/core";
import type { Role } from "@touchmark/state";
import { participantName, type TaskClient } from "@touchmark/tasks/internal";
import {
  BUSINESS_CODE_ADVICE,
  checkSignUp,
  confirmEmail,
  type EmailConfirmation,
  listRegistrarServers,
  type NewPasskey,
  newRecoveryCode,
  type RegistrarServer,
  type SentCode,
  type SignUpProfile,
  sendEmailCode,
  signUp,
} from "@touchmark/tasks/internal/identity";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import type { StoredKey } from "../../account/database.ts";
import { createPasskey, NO_PRF } from "../../account/passkeys.ts";
import { Read } from "../../account/reads.tsx";
import { signInWithDefaults } from "../../account/sessions.ts";
import { saveKey, updateKey } from "../../account/stored-keys.ts";
import { callDevnet, isDevnet } from "../../network/devnet.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { countryOptions } from "../../records/countries.ts";
import { Button } from "../../ui/button.tsx";
import { Select, TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { useForm } from "../../ui/forms/use-form.ts";
import { Notice } from "../../ui/notice.tsx";
import {
  checkedPassphrase,
  codeHint,
  downloadBackup,
  NewPassphraseFields,
  SecureContext,
} from "./key-parts.tsx";
import { acceptsPasskeys, HostNote } from "./passkey-controls.tsx";
import { RolesField } from "./roles.tsx";
import { deleteSignUp, readSignUp, saveSignUp } from "./saved-sign-up.ts";

interface SignUpProps {
  /** If the page has already asked for the name or the country, this form does not. */
  readonly name?: string | undefined;
  readonly country?: string | undefined;
  /** Applies for review, with a public name. */
  readonly isBusiness?: boolean;
  /** Called once the new account is signed in. */
  readonly onDone?: (() => void) | undefined;
}

interface NamedServer extends RegistrarServer {
  readonly name: string;
}

interface Started {
  readonly server: NamedServer;
  readonly profile: SignUpProfile;
  readonly sent: SentCode;
  readonly recoveryCode: string;
}

/** What an attempt has achieved, so that a retry makes neither a second key nor a second passkey. */
interface Progress {
  confirmation?: EmailConfirmation;
  key?: { readonly secret: SecretKey; readonly stored: StoredKey; readonly passkey: NewPasskey | undefined };
}

/** The key is stored before any server learns of it. */
async function createKey({ server, profile, sent }: Started, passphrase: string | undefined) {
  const secret = newKey();
  const owner = { registrar: server.participant, label: sent.email };
  const passkey = passphrase === undefined ? await createPasskey(secret, owner) : undefined;
  const file = passkey?.wrapped ?? (await encryptKeyFile(secret, passphrase));
  const stored = { file, passkey: passkey?.wrapped, name: profile.name.trim(), hasBackup: false };
  await saveKey(stored);
  return { secret, stored, passkey };
}

interface TestCodeProps {
  readonly email: string;
  readonly onCode: (code: string) => void;
}

/** A devnet sends no real email, so the form fetches the code from the test mailbox. */
function TestCode({ email, onCode }: TestCodeProps) {
  const read = () => callDevnet<{ code: string; mailbox: string }>("GET", "/emailed-code", { email });
  const mail = valueOfLoad(useLoad(read, [email]));
  useEffect(() => mail && onCode(mail.code), [mail]);
  if (mail === undefined) return null;

  return (
    <Notice>
      This test network sends no real email. Your code was copied from the{" "}
      <a href={mail.mailbox} target="_blank" rel="noreferrer">
        test mailbox
      </a>
      .
    </Notice>
  );
}

interface CodeStepProps extends Pick<SignUpProps, "onDone"> {
  readonly started: Started;
  readonly onBack: () => void;
}

function useCreateAccount({ started, onDone }: CodeStepProps) {
  const client = useClient();
  const progress = useRef<Progress>({}).current;
  const [isWaiting, setWaiting] = useState(false);
  const create = async (code: string, passphrase: string | undefined): Promise<void> => {
    const { server, profile, sent, recoveryCode } = started;
    const confirmation = progress.confirmation ?? (await confirmEmail(client, server, sent, code));
    progress.confirmation = confirmation;
    progress.key ??= await createKey(started, passphrase);
    const { secret, stored, passkey } = progress.key;
    const signer = signerOf(secret);
    const account = await signUp(client, { ...profile, server, confirmation, signer, passkey, recoveryCode });
    deleteSignUp();
    if (passkey === undefined) await downloadBackup(stored);
    const waitsFor = idToText("acct", server.participant);
    await updateKey(stored, { waitsFor });
    if (account !== undefined) return await signInWithDefaults({ ...stored, waitsFor }, signer, onDone);
    setWaiting(true);
  };
  return { create, isWaiting };
}

function CodeStep(props: CodeStepProps) {
  const { server, profile, sent, recoveryCode } = props.started;
  const [draft, bind] = useForm({ code: "", passphrase: { text: "", repeated: "" } });
  const [usesPasskey, setUsesPasskey] = useState(acceptsPasskeys(server));
  const { create, isWaiting } = useCreateAccount(props);
  const step = useRef<HTMLDivElement>(null);
  // This step replaces the button that had the focus.
  useEffect(() => step.current?.querySelector("input")?.focus(), []);
  const submit = () =>
    create(draft.code, usesPasskey ? undefined : checkedPassphrase(draft.passphrase)).catch(
      (error: unknown) => {
        if (error instanceof InputError && error.code === NO_PRF) setUsesPasskey(false);
        throw error;
      },
    );
  if (isWaiting) {
    return (
      <Notice title="Your account is not ready yet">
        We will email {sent.email} as soon as you can sign in.
      </Notice>
    );
  }
  return (
    <div ref={step} class="stack">
      <Form
        submitLabel={usesPasskey ? "Create account with a passkey" : "Create account and download the backup"}
        busyLabel="Creating your account…"
        onSubmit={submit}
      >
        {isDevnet() && <TestCode email={sent.email} onCode={bind("code").onChange} />}
        <TextField
          label="Code from the email"
          hint={codeHint(sent.email, server.name)}
          inputMode="numeric"
          autoComplete="one-time-code"
          required
          {...bind("code")}
        />
        <Notice title="Write down your recovery code">
          <code class="fingerprint">{recoveryCode}</code>{" "}
          {profile.business ? BUSINESS_CODE_ADVICE : "It brings your account back if you cannot sign in."}{" "}
          Keep it out of your email. It is not shown again.
        </Notice>
        {!usesPasskey && <NewPassphraseFields {...bind("passphrase")} />}
        <p class="muted small">
          {usesPasskey
            ? "A passkey signs you in with your fingerprint, face or PIN, also on your other devices. "
            : "Keep the backup file. You need it and the passphrase on another device. "}
          <HostNote />
        </p>
      </Form>
      <div class="row">
        {acceptsPasskeys(server) && (
          <Button small variant="quiet" onClick={() => setUsesPasskey(!usesPasskey)}>
            {usesPasskey ? "Use a passphrase instead" : "Use a passkey instead"}
          </Button>
        )}
        <Button small variant="quiet" onClick={props.onBack}>
          Get a new code
        </Button>
      </div>
    </div>
  );
}

function restoreStep(
  client: TaskClient,
  servers: readonly NamedServer[],
  isBusiness: boolean,
): Started | undefined {
  const saved = readSignUp(client.now());
  if (saved === undefined || (saved.profile.business !== undefined) !== isBusiness) return undefined;
  const server = servers.find((it) => equalBytes(it.participant, saved.registrar));
  return server && { ...saved, server };
}

function Steps({
  servers,
  ...props
}: SignUpProps & { readonly servers: readonly [NamedServer, ...NamedServer[]] }) {
  const client = useClient();
  const { isBusiness = false } = props;
  const countries = useMemo(() => [{ value: "", label: "Choose a country" }, ...countryOptions()], []);
  const roles: readonly Role[] = [];
  const [{ url }] = servers;
  const [draft, bind] = useForm({ name: "", email: "", country: "", legalId: "", url, roles });
  const [started, setStarted] = useState(() => restoreStep(client, servers, isBusiness));
  const [recoveryCode] = useState(started?.recoveryCode ?? newRecoveryCode());
  const server = servers.find((it) => it.url === draft.url) ?? servers[0];
  const send = async (): Promise<void> => {
    const business = isBusiness
      ? { legalId: draft.legalId.trim() || undefined, roles: draft.roles }
      : undefined;
    const profile = { name: props.name ?? draft.name, country: props.country ?? draft.country, business };
    if (profile.name.trim() === "") throw new InputError("your name is missing", "Enter it above.");
    await checkSignUp(client, profile);
    const sent = await sendEmailCode(client, server, draft.email);
    setStarted({ server, profile, sent, recoveryCode });
    saveSignUp({ registrar: server.participant, profile, sent, recoveryCode, sentAt: client.now() });
  };
  const back = (): void => {
    deleteSignUp();
    setStarted(undefined);
  };
  if (started !== undefined) return <CodeStep started={started} onDone={props.onDone} onBack={back} />;
  return (
    <Form submitLabel="Email me a code" busyLabel="Sending…" onSubmit={send}>
      {props.name === undefined && (
        <TextField
          label={isBusiness ? "Business name" : "Your name"}
          autoComplete={isBusiness ? "organization" : "name"}
          required
          {...bind("name")}
        />
      )}
      <TextField label="Email address" type="email" autoComplete="email" required {...bind("email")} />
      {props.country === undefined && (
        <Select label="Country" required options={countries} {...bind("country")} />
      )}
      {isBusiness && (
        <>
          <TextField label="Register number" hint="Optional." example="HRB 12345" {...bind("legalId")} />
          <RolesField
            label="Roles to ask for"
            hint="You need no role to order products."
            {...bind("roles")}
          />
        </>
      )}
      {servers.length > 1 && (
        <Select
          label="Registrar"
          options={servers.map((it) => ({ value: it.url, label: it.name }))}
          {...bind("url")}
        />
      )}
      <p class="muted small">
        {isBusiness
          ? `“${server.name}” checks your application. Your business name and country become public and permanent.`
          : `Your name and email address are stored by “${server.name}”, which runs sign-up for this network. You can erase them at any time. Only your country is public.`}
      </p>
    </Form>
  );
}

async function readServers(client: TaskClient, isBusiness: boolean): Promise<readonly NamedServer[]> {
  const open = (await listRegistrarServers(client)).filter((it) => isBusiness || it.admitsCustomers);
  const sorted = open.toSorted((a, b) => Number(acceptsPasskeys(b)) - Number(acceptsPasskeys(a)));
  return await Promise.all(
    sorted.map(async (it) => ({ ...it, name: await participantName(client, it.participant) })),
  );
}

export function SignUp(props: SignUpProps) {
  const { isBusiness = false } = props;
  return (
    <SecureContext>
      <Read read={(client) => readServers(client, isBusiness)} inputs={[isBusiness]}>
        {([first, ...others]) =>
          first === undefined ? (
            <Notice tone="warning" title="New accounts cannot be created right now">
              No registrar's server is answering. Try again later.
            </Notice>
          ) : (
            <Steps {...props} servers={[first, ...others]} />
          )
        }
      </Read>
    </SecureContext>
  );
}
