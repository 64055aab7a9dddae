import {
  DAY,
  Duration,
  parseMoney,
  resolveParticipant,
  type TransferOffer,
  type WorkflowClient,
} from "@touchmark/client";
import { useState } from "preact/hooks";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { ParticipantField } from "../records/participant-field.tsx";
import { Select, TextField } from "../ui/fields.tsx";

const ACCEPT_WITHIN_DAYS = 7n;

/** The fields of an offer to transfer a lot or a unit, and the function that parses them. */
export function useTransferFields() {
  const [to, setTo] = useState("");
  const [price, setPrice] = useState("");
  const [chosen, setChosen] = useState<string>();
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];
  const code = chosen ?? codes[0];
  const parse = async (client: WorkflowClient): Promise<TransferOffer> => {
    const currency = price.trim() === "" ? undefined : await client.currency(code);
    const amount = currency && parseMoney(price.trim(), currency);
    return {
      to: await resolveParticipant(client, to.trim()),
      price: currency && amount ? { amount, currency: currency.code } : undefined,
      expiresIn: Duration.of(ACCEPT_WITHIN_DAYS * DAY),
    };
  };
  const fields = (
    <>
      <ParticipantField
        label="Recipient"
        hint={`A participant's name or id. The recipient has ${ACCEPT_WITHIN_DAYS} days to accept.`}
        required
        value={to}
        onChange={setTo}
      />
      <TextField
        label="Price (optional)"
        hint="The recipient pays this on accepting."
        inputMode="decimal"
        unit={code ?? ""}
        value={price}
        onChange={setPrice}
      />
      {codes.length > 1 && (
        <Select
          label="Currency"
          value={code ?? ""}
          onChange={setChosen}
          options={codes.map((it) => ({ value: it, label: it }))}
        />
      )}
    </>
  );
  return { fields, parse };
}
