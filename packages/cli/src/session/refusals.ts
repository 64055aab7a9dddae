/** Turns a failed transaction into an error with its details and the fix. */
import {
  ApiError,
  ClientError,
  type FailureDetails,
  InputError,
  type TransactionError,
} from "@touchmark/client";
import { idFromText, isRejection } from "@touchmark/core";
import { channelLink, SINGLETON_KEY } from "@touchmark/state";
import { participantName, type TaskClient } from "@touchmark/tasks";
import { CliError, EXIT, toCliError } from "../terminal/errors.ts";
import { formatTime } from "../terminal/output.ts";

type Details = FailureDetails["details"];

/** If the details name a currency, these are amounts of it. */
const MONEY_DETAILS: readonly string[] = ["amount", "free", "left", "min"];

const NOT_SIGNED = "This transaction was not signed, because a preview found the refusal.";

/** `client` turns ids into names and minor units into decimal money. */
export async function refusalError(error: TransactionError, client: TaskClient): Promise<CliError> {
  const { code, message, operation, details, advice } = error;
  if (code === "CURRENCY_PAUSED" && (await isClosedChannel(client)))
    return new CliError(
      code,
      EXIT.refused,
      "the channel is closed, so its money can no longer move",
      "Its pool is divided on the main chain. `touchmark channel show NAME` shows the next step.",
    );
  const readable = await readableDetails(client, details);
  const values = Object.entries(readable).map(([name, value]) => `${name}: ${formatTime(value)}`);
  const subject = operation === undefined ? "" : `the ledger refused ${operation}. `;
  const text = `${subject}${message}${values.length === 0 ? "" : ` (${values.join(", ")})`}`;
  const fix = commandAdvice(code, readable) ?? advice;
  const isSigned = error.outcome.txid !== undefined;
  return new CliError(code, EXIT.refused, text, isSigned ? fix : `${fix}\n${NOT_SIGNED}`.trim(), error);
}

async function isClosedChannel(client: TaskClient): Promise<boolean> {
  try {
    return (await client.get(channelLink, SINGLETON_KEY))?.isClosed === true;
  } catch (error) {
    if (toCliError(error) === undefined) throw error;
    return false;
  }
}

async function readableDetails(client: TaskClient, details: Details): Promise<Details> {
  const { currency, ...rest } = details;
  const readable: Record<string, string> = {};
  try {
    for (const [name, value] of Object.entries(rest)) {
      const account = idFromText("acct", value);
      if (!isRejection(account)) readable[name] = await participantName(client, account);
      else if (currency !== undefined && MONEY_DETAILS.includes(name))
        readable[name] = await client.money(Number(value), currency);
      else readable[name] = value;
    }
  } catch (error) {
    // The refusal matters more than a failure to format it.
    if (error instanceof ApiError || error instanceof ClientError || error instanceof InputError)
      return details;
    throw error;
  }
  return readable;
}

/** The details come from a node, so only plain words may appear in a suggested command. */
function commandAdvice(code: string, { participant, role, parameter }: Details): string | undefined {
  const word = (text: string | undefined, fallback: string) =>
    /^[\w.-]+$/.test(text ?? "") ? text : fallback;
  if (code === "ROLE_MISSING" && participant !== undefined)
    return `A registrar can grant a trading role: \`touchmark participant grant-role ${word(participant, "NAME")} ${word(role, "ROLE")}\`. Other roles need a proposal.`;
  if (code === "FEE_NOT_AGREED")
    return "The fee has changed. Repeat the command to see it. A machine key cannot pay a fee.";
  if (code === "NOT_DELEGATED")
    return "Leave out --for, or ask that participant to run `touchmark participant delegation create`.";
  if (code === "INSUFFICIENT_FUNDS")
    return "Add money to the account. `touchmark pay balance` shows your balance.";
  if (code === "DEADLINE_OUT_OF_BOUNDS" && parameter !== undefined)
    return "Choose a time no later than `latest`.";
  return undefined;
}
