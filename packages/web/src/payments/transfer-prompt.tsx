import { InputError } from "@touchmark/client";
import { parseMoney } from "@touchmark/client/text";
import { resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import { type CurrencyBalance, transferMoney } from "@touchmark/tasks/payments";
import { Send } from "lucide-preact";
import { useState } from "preact/hooks";
import { ActionPrompt } from "../account/action-controls.tsx";
import { Money } from "../records/money.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { TextField } from "../ui/forms/fields.tsx";

export function TransferPrompt({ balance: { currency, free } }: { readonly balance: CurrencyBalance }) {
  const [payee, setPayee] = useState("");
  const [text, setText] = useState("");
  const send = async (client: WorkflowClient) => {
    const amount = parseMoney(text.trim(), await client.currency(currency));
    if (amount === 0) throw new InputError("the amount is zero", "Enter a positive amount.");
    return await transferMoney(client, {
      to: await resolveParticipant(client, payee.trim()),
      amount,
      currency,
    });
  };
  const clear = (): void => {
    setPayee("");
    setText("");
  };
  const available = (
    <>
      You have <Money amount={free} currency={currency} /> available.
    </>
  );
  return (
    <ActionPrompt
      icon={Send}
      buttonLabel="Send money"
      title={`Send ${currency}`}
      success="You sent the money."
      run={send}
      onDone={clear}
    >
      <ParticipantField required hint="A name or id" label="Recipient" value={payee} onChange={setPayee} />
      <TextField
        label="Amount"
        required
        inputMode="decimal"
        unit={currency}
        hint={available}
        value={text}
        onChange={setText}
      />
    </ActionPrompt>
  );
}
