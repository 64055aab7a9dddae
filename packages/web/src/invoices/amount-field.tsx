import { type Amount, parseMoney, type WorkflowClient } from "@touchmark/client";
import type { ComponentChildren } from "preact";
import { TextField } from "../ui/fields.tsx";

interface AmountFieldProps {
  readonly label: string;
  readonly currency: string;
  readonly hint?: ComponentChildren;
  readonly required?: boolean;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

export function AmountField({ currency, ...props }: AmountFieldProps) {
  return <TextField inputMode="decimal" unit={currency} {...props} />;
}

export async function parseAmount(client: WorkflowClient, text: string, currency: string): Promise<Amount> {
  return parseMoney(text.trim(), await client.currency(currency));
}

export async function parseOptionalAmount(
  client: WorkflowClient,
  text: string,
  currency: string,
): Promise<Amount | undefined> {
  return text.trim() === "" ? undefined : await parseAmount(client, text, currency);
}
