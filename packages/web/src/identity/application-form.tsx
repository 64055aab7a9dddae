import { InputError } from "@touchmark/client";
import { encryptKeyFile, newKey, signerOf } from "@touchmark/client/keys";
import { idToText } from "@touchmark/core";
import type { Role } from "@touchmark/state";
import { participantName, type TaskClient } from "@touchmark/tasks";
import {
  isNameTaken,
  keyRequestToJson,
  listRegistrars,
  requestRegistration,
} from "@touchmark/tasks/identity";
import { UserX } from "lucide-preact";
import { useMemo } from "preact/hooks";
import { useClient } from "../account/account.ts";
import type { StoredKey } from "../account/database.ts";
import { Read } from "../account/reads.tsx";
import { saveKey, unlockKey } from "../account/stored-keys.ts";
import { parseId } from "../records/ids.ts";
import { Card } from "../ui/card.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { EmptyCard } from "../ui/states.tsx";
import { countryOptions } from "./countries.ts";
import { checkedPassphrase, type NewPassphrase, NewPassphraseFields, PassphraseField } from "./key-parts.tsx";
import { RolesField } from "./roles.tsx";

interface Draft {
  readonly name: string;
  readonly country: string;
  readonly legalId: string;
  readonly registrar: string;
  readonly roles: readonly Role[];
  readonly passphrase: NewPassphrase;
}

type Registrars = readonly { readonly value: string; readonly label: string }[];

/** Signs the application with the stored key, or with a new one. Nothing is sent. */
async function apply(client: TaskClient, draft: Draft, stored: StoredKey | undefined): Promise<void> {
  const name = draft.name.trim();
  const passphrase = stored === undefined ? checkedPassphrase(draft.passphrase) : draft.passphrase.text;
  if (await isNameTaken(client, name))
    throw new InputError(`a participant named “${name}” already exists`, "Choose another name.");
  const secret = stored === undefined ? newKey() : await unlockKey(stored.file, passphrase);
  const request = await requestRegistration(client, {
    name,
    country: draft.country,
    legal: draft.legalId.trim() || undefined,
    registrar: parseId("acct", draft.registrar),
    signer: () => Promise.resolve(signerOf(secret)),
  });
  const application = { request: JSON.stringify(keyRequestToJson(request)), roles: draft.roles };
  const file = stored?.file ?? (await encryptKeyFile(secret, passphrase));
  await saveKey({ file, name, application, hasBackup: stored?.hasBackup ?? false });
}

function Fields({
  registrars,
  stored,
}: {
  readonly registrars: Registrars;
  readonly stored: StoredKey | undefined;
}) {
  const client = useClient();
  const countries = useMemo(() => [{ value: "", label: "Choose a country" }, ...countryOptions()], []);
  const [draft, bind] = useForm<Draft>({
    name: stored?.name ?? "",
    country: "",
    legalId: "",
    registrar: registrars[0]?.value ?? "",
    roles: [],
    passphrase: { text: "", repeated: "" },
  });
  const submitLabel = stored === undefined ? "Create my key" : "Sign the application";
  return (
    <Form submitLabel={submitLabel} busyLabel="Working…" onSubmit={() => apply(client, draft, stored)}>
      <Card title="About you" description="Your name and country are public and permanent.">
        <TextField
          label="Name"
          hint="Your own name, or your company's."
          autoComplete="organization"
          required
          {...bind("name")}
        />
        <div class="columns">
          <Select label="Country" required options={countries} {...bind("country")} />
          <TextField
            label="Register number"
            hint="Optional. The ledger stores only its hash."
            example="HRB 12345"
            {...bind("legalId")}
          />
        </div>
        <Select
          label="Registrar"
          hint="The registrar checks who you are, and admits you."
          options={registrars}
          {...bind("registrar")}
        />
        <RolesField label="Roles to ask for" hint="You need no role to order products." {...bind("roles")} />
      </Card>
      <Card
        title="Your key"
        description="The key signs for you. It stays in this browser, encrypted with your passphrase."
      >
        {stored === undefined ? (
          <NewPassphraseFields {...bind("passphrase")} />
        ) : (
          <PassphraseField {...bind("passphrase")} />
        )}
        <p class="muted small">The key signs the details above. Nothing is sent yet.</p>
      </Card>
    </Form>
  );
}

async function readRegistrars(client: TaskClient): Promise<Registrars> {
  const { registrars } = await listRegistrars(client);
  const optionOf = async ({ id }: (typeof registrars)[number]) => ({
    value: idToText("acct", id),
    label: await participantName(client, id),
  });
  return await Promise.all(registrars.map(optionOf));
}

/** `stored` is a key that is not registered and has no application. */
export function ApplicationForm({ stored }: { readonly stored: StoredKey | undefined }) {
  return (
    <Read read={readRegistrars}>
      {(registrars) =>
        registrars.length > 0 ? (
          <Fields registrars={registrars} stored={stored} />
        ) : (
          <EmptyCard icon={UserX} title="This network has no registrar">
            Nobody can be admitted until the validators' operators appoint one.
          </EmptyCard>
        )
      }
    </Read>
  );
}
