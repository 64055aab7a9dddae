/** The user chooses how long a session lasts and how much it may spend. */
import type { AsyncSigner } from "@touchmark/client/keys";
import { parseMoney } from "@touchmark/client/text";
import { Duration } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import type { StoredKey } from "../../account/database.ts";
import { DEFAULT_LIMIT, readSessionChoices, type SessionLimits, signIn } from "../../account/sessions.ts";
import { currentChain } from "../../network/chains.ts";
import { useLoad } from "../../network/use-load.ts";
import { DecimalField, Select } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Loaded } from "../../ui/states.tsx";

const NO_SESSION = { value: "none", label: "No session" };

interface SessionFormProps {
  /** The key, or a function that stores and unlocks it when the form is submitted. */
  readonly stored:
    | StoredKey
    | (() => Promise<{ readonly stored: StoredKey; readonly unlocked: AsyncSigner } | undefined>);
  /** Reads the choices, if the tab's own client may not. */
  readonly client?: TaskClient;
  readonly submitLabel?: string;
  readonly onDone?: () => void;
  /** Fields that come before the session's. */
  readonly children?: ComponentChildren;
}

function Fields(props: SessionFormProps & Awaited<ReturnType<typeof readSessionChoices>>) {
  const { stored, submitLabel = "Sign in", onDone, children, lengths, formats } = props;
  const [length, setLength] = useState(lengths[0]?.value ?? NO_SESSION.value);
  const [amounts, setAmounts] = useState<Readonly<Record<string, string>>>({});
  const duration = lengths.find((it) => it.value === length)?.duration;
  const amountOf = (code: string) => amounts[code] ?? DEFAULT_LIMIT;
  const submit = async () => {
    const limits: SessionLimits | undefined =
      duration === undefined
        ? undefined
        : {
            validFor: Duration.of(duration),
            limits: formats.map((it) => ({
              currency: it.code,
              amount: parseMoney(amountOf(it.code).trim(), it),
            })),
          };
    const key = typeof stored === "function" ? await stored() : { stored, unlocked: undefined };
    if (key !== undefined) await signIn(key.stored, { limits, unlocked: key.unlocked, onDone });
  };
  return (
    <Form submitLabel={submitLabel} busyLabel="Working…" onSubmit={submit}>
      {children}
      <div class="columns">
        <Select
          label="Session length"
          hint={
            duration === undefined
              ? "Every task will ask for your passkey or passphrase."
              : "Daily work needs no passkey or passphrase for this long."
          }
          // In members mode, the session also signs in to the node.
          options={currentChain().access === "members" ? lengths : [...lengths, NO_SESSION]}
          value={length}
          onChange={setLength}
        />
        {duration !== undefined &&
          formats.map(({ code }) => (
            <DecimalField
              label={`Spending limit in ${code}`}
              hint="The total for the whole session."
              required
              value={amountOf(code)}
              onChange={(text) => setAmounts({ ...amounts, [code]: text })}
            />
          ))}
      </div>
    </Form>
  );
}

export function SessionForm(props: SessionFormProps) {
  const own = useClient();
  const { client = own } = props;
  const choices = useLoad(() => readSessionChoices(client), [client]);
  return <Loaded load={choices}>{(it) => <Fields {...props} {...it} />}</Loaded>;
}
