import { parseMoney } from "@touchmark/client/text";
import type { WorkflowClient } from "@touchmark/tasks";
import type { TransferOffer } from "@touchmark/tasks/payments";
import { useState } from "preact/hooks";
import { valueOfLoad } from "../network/use-load.ts";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { useCurrencyCodes } from "./currencies.ts";

/** An amount in any currency. An empty field or zero parses as undefined. */
export function usePriceField(label: string, hint: string) {
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState<string>();
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];
  const code = chosen ?? codes[0];
  const parse = async (client: WorkflowClient): Promise<TransferOffer["price"]> => {
    const currency = text.trim() === "" ? undefined : await client.currency(code);
    const amount = currency && parseMoney(text.trim(), currency);
    return currency && amount ? { amount, currency: currency.code } : undefined;
  };
  const field = (
    <>
      <TextField
        label={label}
        hint={hint}
        inputMode="decimal"
        unit={code ?? ""}
        value={text}
        onChange={setText}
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
  return { field, parse };
}
