/** Turns a refusal of the ledger, previewed or executed, into an error that a user can act on. */

import {
  ApiError,
  budgetWaitText,
  ClientError,
  InputError,
  type Suggestion,
  type TransactionError,
} from "@touchmark/client";
import { provenName } from "@touchmark/client/light";
import { shortIdText } from "@touchmark/client/text";
import { equalBytes, fromBech32m, type Id, idFromText, idToText, isRejection, Nanos } from "@touchmark/core";
import {
  channelLink,
  currencies,
  participants,
  raisedLimits,
  registry,
  SINGLETON_KEY,
  STORAGE_LIMIT_MIB_MAX,
  servers,
  TRADING_ROLES,
} from "@touchmark/state";
import { nounOf } from "./ids.ts";
import type { StepContext } from "./step-context.ts";
import { formatDeadline } from "./summary.ts";

type Details = TransactionError["details"];

/** A missing part is taken from the ledger's own title and advice. */
interface Explanation {
  readonly reason?: string;
  readonly advice?: string;
  readonly fix?: Suggestion | undefined;
}

/** If the details name a currency, these are amounts of it. */
const MONEY_DETAILS: readonly string[] = ["amount", "free", "left", "min", "max"];
/** Unix nanoseconds between 2001 and 2128. */
const TIME = /^[1-4]\d{18}$/;

/** How much higher a suggested storage limit is than the current one. */
const RAISE_FACTOR = 4;

/** The task or command that helps with a code. */
const FIXES: ReadonlyMap<string, Suggestion> = new Map([
  ["EXPIRED", { task: "chain.status" }],
  ["IN_DEFAULT", { task: "finance.invoice.pay" }],
  ["MACHINE_STORAGE_QUOTA", { task: "file.list", by: "The machine's owner" }],
  ["CODE_USED", { task: "unit.code.check" }],
  ["UNIT_SEALED", { task: "unit.seal.scan" }],
  ["PARAMETER_OUT_OF_BOUNDS", { task: "governance.parameter.list" }],
]);

/** Rewrites the error's message, advice and fix, and returns the error. Its code and details stay as they are. */
export async function explainRefusal(
  client: StepContext,
  error: TransactionError,
): Promise<TransactionError> {
  const details = (await unlessUnreadable(readableDetails(client, error.details))) ?? error.details;
  const { reason, advice, fix } = (await unlessUnreadable(explanationOf(client, error, details))) ?? {};
  const values = Object.entries(details).map(([name, value]) => `${nounOf({ noun: name })}: ${value}`);
  error.message = reason ?? error.message + (values.length === 0 ? "" : ` (${values.join(", ")})`);
  error.advice = advice ?? error.advice;
  error.fix = fix;
  return error;
}

/** The refusal matters more than a read that fails while it is explained. */
export function unlessUnreadable<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (error instanceof ApiError || error instanceof ClientError || error instanceof InputError) {
      return undefined;
    }
    throw error;
  });
}

function nameOf(client: StepContext, id: Id<"acct">): Promise<string> {
  return provenName(client.light.chain, (space, key) => client.get(space, key), id);
}

async function readableDetails(client: StepContext, { currency, ...rest }: Details): Promise<Details> {
  const readable: Record<string, string> = {};
  for (const [name, value] of Object.entries(rest)) {
    const account = idFromText("acct", value);
    if (!isRejection(account)) {
      readable[name] = await nameOf(client, account);
    } else if (currency !== undefined && MONEY_DETAILS.includes(name) && /^\d{1,15}$/.test(value)) {
      readable[name] = await client.money(Number(value), currency);
    } else if (TIME.test(value)) {
      readable[name] = formatDeadline(Nanos.of(BigInt(value)));
    } else {
      readable[name] = isRejection(fromBech32m(value)) ? value : shortIdText(value);
    }
  }
  return readable;
}

async function explanationOf(
  client: StepContext,
  { code, operation, details: { currency, waitSeconds, domain } }: TransactionError,
  { participant, role, parameter, latest, until, amount, free, record }: Details,
): Promise<Explanation> {
  switch (code) {
    case "NOT_YOURS":
      return await notYours(client, operation);
    case "NOT_FOUND":
      return record === undefined
        ? {}
        : { advice: `There is no such ${nounOf({ noun: record })}. Check what you entered.` };
    case "ROLE_MISSING":
      return participant === undefined || role === undefined ? {} : missingRole(participant, role);
    case "INSUFFICIENT_FUNDS":
      return currency === undefined || amount === undefined || free === undefined
        ? {}
        : await missingFunds(client, currency, amount, free);
    case "NOT_DELEGATED":
      return await notDelegated(client);
    case "STILL_WAITING":
      return until === undefined ? {} : { advice: `Try again after ${until}.` };
    case "DAILY_BUDGET":
      return { ...usedUpBudget(waitSeconds), fix: await storageRaise(client, "dailyBudgetMiB") };
    case "STATE_QUOTA":
      return { fix: await storageRaise(client, "stateQuotaMiB") };
    case "TOO_MANY_OPEN":
      return parameter === "openObjectsMax"
        ? {
            advice: "Complete or cancel some first. A verified business can also request higher limits.",
            fix: { task: "governance.request-limits" },
          }
        : {};
    case "DOMAIN_DISABLED":
      return domain === undefined ? {} : disabledDomain(domain);
    case "FEE_NOT_AGREED":
      return { advice: "The fee has changed. Start again to see it. A machine key cannot pay a fee." };
    case "DEADLINE_OUT_OF_BOUNDS":
      return parameter && latest ? { advice: `Choose a time no later than ${latest}.` } : {};
    case "CURRENCY_PAUSED":
      return await pausedCurrency(client);
    default:
      return { fix: FIXES.get(code) };
  }
}

async function notYours(client: StepContext, operation: TransactionError["operation"]): Promise<Explanation> {
  const who = registry.operations.find((it) => it.name === operation)?.who.replaceAll("`", "");
  const acting = `You are acting as ${await nameOf(client, await client.me())}.`;
  return { advice: who === undefined ? acting : `Who may do this: ${who}. ${acting}` };
}

async function notDelegated(client: StepContext): Promise<Explanation> {
  const by = client.options.for && (await nameOf(client, client.options.for));
  return { fix: by === undefined ? undefined : { task: "participant.delegation.create", by } };
}

async function pausedCurrency(client: StepContext): Promise<Explanation> {
  if ((await client.get(channelLink, SINGLETON_KEY))?.isClosed !== true) return {};
  return {
    reason: "the channel is closed, so its money can no longer move",
    advice: "Its pool is divided on the main chain.",
  };
}

export function disabledDomain(domain: string) {
  return {
    reason: `the domain ${domain} is not enabled on this network`,
    advice: "The validators can enable it with a vote.",
    fix: {
      task: "governance.proposal.create.enable-domain",
      values: { domain },
      by: "A validator's operator",
    },
  };
}

function usedUpBudget(waitSeconds = ""): Explanation {
  if (!/^\d{1,9}$/.test(waitSeconds)) return {};
  const advice = `Try again in ${budgetWaitText(Number(waitSeconds))}, or have the budget raised. A raise needs a vote, and applies after roleDelay, which is one day by default.`;
  return { reason: "your storage budget is used up", advice };
}

/** The proposal replaces all limits, so it repeats the others. Under a delegation, the sender's limits apply. */
async function storageRaise(
  client: StepContext,
  name: "dailyBudgetMiB" | "stateQuotaMiB",
): Promise<Suggestion> {
  const account = (await client.holderOf(await client.publicKey())) ?? (await client.me());
  const raised = await client.get(raisedLimits, account);
  const current = Math.max(await client.parameter(name), raised?.[name] ?? 0);
  const limits = { ...raised, [name]: Math.min(RAISE_FACTOR * current, STORAGE_LIMIT_MIB_MAX) };
  if ((await client.get(participants, account))?.status === "VERIFIED") {
    return { task: "governance.request-limits", values: { [name]: `${limits[name]}` } };
  }
  const values = Object.fromEntries(Object.entries(limits).map(([field, value]) => [field, `${value}`]));
  return {
    task: "governance.proposal.create.set-limits",
    values: { participant: idToText("acct", account), ...values },
    by: "A validator's operator",
  };
}

function missingRole(participant: string, role: string): Explanation {
  const reason = `${participant} does not have the role ${role}`;
  if (![...TRADING_ROLES].some((it) => it === role)) {
    return { reason, advice: "Use another key. Only a governance proposal can grant this role." };
  }
  const fix = { task: "participant.grant-role", values: { participant, roles: role }, by: "A registrar" };
  return { reason, advice: "Use another key, or ask a registrar for the role.", fix };
}

/** `needed` and `free` are formatted amounts. */
export async function missingFunds(client: StepContext, currency: string, needed: string, free: string) {
  const { issuer, bridged } = await client.require(currencies, currency);
  const hasBank = (await client.get(servers, SINGLETON_KEY))?.some((it) =>
    equalBytes(it.participant, issuer),
  );
  const refusal = (source: string, fix?: { readonly task: string }) => ({
    reason: `this needs ${needed}, but you have ${free} free`,
    advice: `${source} Money on hold cannot be spent.`,
    fix,
  });

  if (bridged) return refusal("Deposit more to the channel.", { task: "channel.deposit" });
  if (hasBank) return refusal("Add money by bank transfer.", { task: "pay.add-money" });
  return refusal(`Ask the currency's issuer, ${await nameOf(client, issuer)}, for more.`);
}
