import { bytesToHex, idToText } from "@touchmark/core";
import { fileDigests, holds } from "@touchmark/state";
import { formatDeadline, getIfReadable, participantName, resolve } from "@touchmark/tasks";
import {
  holdMoney,
  type Money,
  redeemMoney,
  releaseHeldMoney,
  transferMoney,
  voidHold,
} from "@touchmark/tasks/payments";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { filesField, optionalFile } from "../session/trade-flags.ts";
import { usageError } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";

export const HOLD_ARGUMENT = "The hold's id";
const PAYEE_ARGUMENT = "The participant's name or id";

export function addMoneyArguments(command: Command): Command {
  return command
    .argument("<amount>", "A decimal amount, such as 12.50")
    .argument("[currency]", "The currency code, if the network has several");
}

export async function moneyOf(
  cli: Invocation,
  text: string,
  code: string | undefined,
): Promise<Money & { readonly text: string }> {
  const { amount, currency } = await cli.money(text, code);
  if (amount === 0) throw usageError("the amount is zero", "Use a positive amount.");
  return { amount, currency: currency.code, text: await cli.client.money(amount, currency.code) };
}

export function addPayCommands(program: Command, sessionOf: SessionOf): void {
  const pay = group(program, "pay");
  for (const add of [addTransfer, addHold, addRelease, addShow, addRedeem]) add(pay, sessionOf);
}

function addTransfer(pay: Command, sessionOf: SessionOf): void {
  const command = defineCommand(pay, "transfer", {
    summary: "Send money to another participant",
    examples: ["pay transfer ben 12.50 EUR --as cy"],
  }).argument("<payee>", PAYEE_ARGUMENT);
  onWrite(
    addMoneyArguments(command),
    sessionOf,
    async (cli, payee: string, amount: string, code: string | undefined, _: object) => {
      const { text, ...money } = await moneyOf(cli, amount, code);
      const { txid } = await transferMoney(cli.client, { ...money, to: await cli.participant(payee) });
      cli.done({
        message: `Sent ${text} to ${payee}.`,
        fields: { txid: bytesToHex(txid) },
        next: ["pay balance"],
      });
    },
  );
}

interface HoldFlags {
  readonly releaser?: string;
  readonly expires: string;
}

function addHold(pay: Command, sessionOf: SessionOf): void {
  const command = defineCommand(pay, "hold", {
    summary: "Set money aside for a payee, to be released later",
    examples: ["pay hold create mia 50.00 EUR --releaser ivo --expires 14d --as cy"],
  })
    .argument("<payee>", PAYEE_ARGUMENT)
    .option("--releaser <participant>", "Who decides how much is paid (default: you)")
    .option("--expires <duration>", "When the rest returns to you", "30d");
  onWrite(
    addMoneyArguments(command),
    sessionOf,
    async (cli, payee: string, amount: string, code: string | undefined, flags: HoldFlags) => {
      const { text, ...money } = await moneyOf(cli, amount, code);
      const { hold } = await holdMoney(cli.client, {
        ...money,
        payee: await cli.participant(payee),
        releaser: flags.releaser === undefined ? undefined : await cli.participant(flags.releaser),
        expiresIn: parsePeriod("--expires", flags.expires),
      });
      const id = idToText("hold", hold);
      cli.done({
        message: `Set aside ${text} for ${payee}.`,
        fields: { hold: id },
        next: [`pay hold release ${id}`],
      });
    },
  );
}

function addRelease(pay: Command, sessionOf: SessionOf): void {
  const release = defineCommand(pay, "release", {
    summary: "Pay held money to its payee, as the releaser",
    examples: ["pay hold release hold1… 20.00 --as ivo"],
  })
    .argument("<hold>", HOLD_ARGUMENT)
    .argument("[amount]", "How much to pay (default: all that is left)");
  onWrite(release, sessionOf, async (cli, name: string, text: string | undefined, _: object) => {
    const { id, record } = await resolve(cli.client, holds, name);
    const amount = text === undefined ? undefined : (await moneyOf(cli, text, record.currency)).amount;
    const { txid } = await releaseHeldMoney(cli.client, { hold: id, amount });
    cli.done({ message: "Released the money.", fields: { txid: bytesToHex(txid) } });
  });

  const cancel = defineCommand(pay, "void", {
    summary: "Return held money to its payer, as the payee or the releaser",
    examples: ["pay hold cancel hold1… --as mia"],
  }).argument("<hold>", HOLD_ARGUMENT);
  onWrite(cancel, sessionOf, async (cli, name: string, _: object) => {
    const { txid } = await voidHold(cli.client, { hold: (await resolve(cli.client, holds, name)).id });
    cli.done({ message: "Returned the money to its payer.", fields: { txid: bytesToHex(txid) } });
  });
}

function addShow(pay: Command, sessionOf: SessionOf): void {
  const command = defineCommand(pay, "show", {
    summary: "Show a hold or a redemption",
    examples: ["pay hold show hold1… --as cy"],
  }).argument("<hold>", HOLD_ARGUMENT);
  onRead(command, sessionOf, async (cli, name: string, _: object) => {
    const { client } = cli;
    const { id, record } = await resolve(client, holds, name);
    const { payer, left, currency, owner, until } = record;
    const file =
      owner.kind === "redemption"
        ? await getIfReadable(client, fileDigests, { registrant: payer, digest: owner.payout })
        : undefined;
    cli.out.record({
      hold: idToText("hold", id),
      left: await client.money(left, currency),
      payer: await participantName(client, payer),
      ...(owner.kind === "parties" && {
        payee: await participantName(client, owner.payee),
        releaser: await participantName(client, owner.releaser),
      }),
      ...(owner.kind === "redemption" && { issuer: await participantName(client, owner.issuer) }),
      instructions: file && idToText("file", file),
      expires: until && formatDeadline(until),
    });
    cli.out.verification(true);
  });
}

interface RedeemFlags {
  readonly to?: string;
  readonly instructions?: string;
}

function addRedeem(pay: Command, sessionOf: SessionOf): void {
  const command = defineCommand(pay, "redeem", {
    summary: "Ask the currency's issuer to pay money out to your bank",
    details: "Your account details are stored encrypted, and only the issuer can read them.",
    examples: ['pay redeem 100.00 EUR --to "IBAN DE02 1203 0000 0000 2020 51" --as mia'],
  })
    .addOption(new Option("--to <text>", "Your account details").conflicts("instructions"))
    .option("--instructions <file>", "A file with the payout instructions, instead of --to");
  onWrite(
    addMoneyArguments(command),
    sessionOf,
    async (cli, amount: string, code: string | undefined, flags: RedeemFlags) => {
      const instructions = flags.to ?? (await optionalFile(flags.instructions));
      if (instructions === undefined)
        throw usageError("the issuer needs your account details", "Pass --to or --instructions.");
      const { text, ...money } = await moneyOf(cli, amount, code);
      const { hold, files } = await redeemMoney(cli.client, { ...money, instructions });
      const id = idToText("hold", hold);
      cli.done({
        message: `Asked the issuer to pay out ${text}.`,
        fields: { hold: id, ...filesField(cli, files) },
        next: [`pay currency honour ${id}  # by the issuer`],
      });
    },
  );
}
