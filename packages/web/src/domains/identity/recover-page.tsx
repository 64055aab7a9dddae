/** I-7: creates a new key for an account whose key is lost, and asks the registrars for a recovery. */
import { InputError } from "@touchmark/client";
import { encryptKeyFile, newKey, signerOf } from "@touchmark/client/keys";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { participantName, resolveParticipant, type TaskClient } from "@touchmark/tasks/internal";
import {
  checkRecoveryCode,
  confirmationOf,
  findAccount,
  type KeyRequestOf,
  keyRequestToJson,
  listRegistrarServers,
  listRegistrars,
  type RecoveryKeys,
  type RegistrarServer,
  requestRecovery,
  type SentCode,
  sendEmailCode,
  sendRecoveryRequest,
} from "@touchmark/tasks/internal/identity";
import { recoveryTransferText } from "@touchmark/tasks/internal/payments";
import { Download } from "lucide-preact";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { saveKey } from "../../account/stored-keys.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { lines } from "../../ui/details.tsx";
import { download } from "../../ui/download.ts";
import { Select, TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { useForm } from "../../ui/forms/use-form.ts";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import {
  checkedPassphrase,
  codeHint,
  downloadBackup,
  Fingerprint,
  NewPassphraseFields,
  SecureContext,
  TheftAdvice,
} from "./key-parts.tsx";

type Request = KeyRequestOf<"recovery">;

/** An email address is confirmed with the registrar that has it. */
type Lookup =
  | { readonly server: Choices["servers"][number]; readonly sent: SentCode }
  | { readonly participant: Id<"acct"> };

interface Choices {
  readonly registrars: readonly Id<"acct">[];
  readonly servers: readonly (RegistrarServer & { readonly name: string })[];
}

async function readChoices(client: TaskClient): Promise<Choices> {
  const [{ registrars }, servers] = await Promise.all([listRegistrars(client), listRegistrarServers(client)]);
  const named = servers.map(async (it) => ({ ...it, name: await participantName(client, it.participant) }));
  return { registrars: registrars.map((it) => it.id), servers: await Promise.all(named) };
}

/** The key is stored and downloaded before any registrar learns of it. */
async function createKey(
  client: TaskClient,
  participant: Id<"acct">,
  passphrase: string,
  recoveryCode: string,
): Promise<RecoveryKeys> {
  if (recoveryCode) await checkRecoveryCode(client, participant, recoveryCode);
  const secret = newKey();
  const file = await encryptKeyFile(secret, passphrase);
  const name = await participantName(client, participant);
  const stored = { file, name, participant: idToText("acct", participant), hasBackup: false };
  await saveKey(stored);
  await downloadBackup(stored);
  return { signer: signerOf(secret), recoveryCode };
}

export function downloadRecoveryRequest(request: Request): void {
  download("recovery-request.json", `${JSON.stringify(keyRequestToJson(request), undefined, 2)}\n`);
}

function AccountStep({
  choices: { servers },
  onDone,
}: {
  readonly choices: Choices;
  readonly onDone: (it: Lookup) => void;
}) {
  const client = useClient();
  const [draft, bind] = useForm({ account: "", url: servers[0]?.url ?? "" });
  const submit = async (): Promise<void> => {
    const entry = draft.account.trim();
    const server = servers.find((it) => it.url === draft.url);
    if (!entry.includes("@")) return onDone({ participant: await resolveParticipant(client, entry) });
    if (server === undefined) {
      throw new InputError(
        "no registrar can look up an email address now",
        "Enter the account's name instead.",
      );
    }
    onDone({ server, sent: await sendEmailCode(client, server, entry) });
  };
  return (
    <Form submitLabel="Continue" onSubmit={submit}>
      <TextField label="Email address or account name" autoComplete="email" required {...bind("account")} />
      {servers.length > 1 && (
        <Select
          label="Registrar"
          options={servers.map((it) => ({ value: it.url, label: it.name }))}
          {...bind("url")}
        />
      )}
    </Form>
  );
}

function KeyStep({ lookup, onDone }: { readonly lookup: Lookup; readonly onDone: (it: Request) => void }) {
  const client = useClient();
  const [draft, bind] = useForm({ code: "", recoveryCode: "", passphrase: { text: "", repeated: "" } });
  const submit = async (): Promise<void> => {
    const passphrase = checkedPassphrase(draft.passphrase);
    if ("participant" in lookup) {
      const keys = await createKey(client, lookup.participant, passphrase, draft.recoveryCode);
      return onDone(await requestRecovery(client, { ...lookup, ...keys }));
    }
    const input = { server: lookup.server, confirmation: confirmationOf(lookup.sent, draft.code) };
    const keys = await createKey(client, await findAccount(client, input), passphrase, draft.recoveryCode);
    onDone(await sendRecoveryRequest(client, { ...input, ...keys }));
  };
  return (
    <Form submitLabel="Create a new key" busyLabel="Working…" onSubmit={submit}>
      {"sent" in lookup && (
        <TextField
          label="Code from the email"
          hint={codeHint(lookup.sent.email, lookup.server.name)}
          autoComplete="one-time-code"
          required
          {...bind("code")}
        />
      )}
      <TextField
        label="Recovery code"
        hint="You got one at sign-up. Leave this empty if you have none."
        autoComplete="off"
        {...bind("recoveryCode")}
      />
      <NewPassphraseFields {...bind("passphrase")} />
      <p class="muted small">This downloads a backup of the new key. Keep it.</p>
    </Form>
  );
}

function Steps({ choices }: { readonly choices: Choices }) {
  const [lookup, setLookup] = useState<Lookup>();
  const [request, setRequest] = useState<Request>();
  if (lookup === undefined || request === undefined) {
    return (
      <Card>
        {lookup ? (
          <KeyStep lookup={lookup} onDone={setRequest} />
        ) : (
          <AccountStep choices={choices} onDone={setLookup} />
        )}
      </Card>
    );
  }
  return (
    <Card
      title={"server" in lookup ? "Your registrar has your request" : "Send the request to two registrars"}
      description="Two registrars must each check who you are, and need this request. Read them the fingerprint. After the waiting period, sign in here with your new passphrase."
      details={[
        ["Fingerprint", <Fingerprint publicKey={bytesToHex(request.key)} />],
        ["Registrars", lines(choices.registrars.map((id) => <ParticipantLink id={id} />))],
      ]}
    >
      {request.codeProof === undefined && (
        <Notice title="A private customer must also confirm by bank transfer">
          This works only if you have allowed it in your account. Repeat your first transfer, between the same
          bank accounts, with any amount and this text:{" "}
          <code class="fingerprint">{recoveryTransferText(request.participant, request.key)}</code>
        </Notice>
      )}
      <div class="row">
        <Button variant="primary" icon={Download} onClick={() => downloadRecoveryRequest(request)}>
          Download the request
        </Button>
      </div>
      <TheftAdvice />
    </Card>
  );
}

export function RecoverPage() {
  return (
    <Page
      narrow
      title="Recover your account"
      description="If you have lost your passkey and your backup, two registrars together can give your account a new key. This takes several days."
    >
      <SecureContext>
        <Read read={readChoices}>
          {(choices) => (
            <>
              {choices.registrars.length < 2 && (
                <Notice tone="warning" title="This network has no second registrar">
                  You can ask now, but your account comes back only after its operators have appointed one.
                </Notice>
              )}
              <Steps choices={choices} />
            </>
          )}
        </Read>
      </SecureContext>
    </Page>
  );
}
