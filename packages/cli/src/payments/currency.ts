import { bytesToHex } from "@touchmark/core";
import { holds } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import {
  attestReserves,
  burnMoney,
  freezeBalance,
  honourRedemption,
  mintMoney,
  unfreezeBalance,
} from "@touchmark/tasks/payments";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { filesField, hashedFile, optionalPeriod } from "../session/trade-flags.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { addMoneyArguments, HOLD_ARGUMENT, moneyOf } from "./pay.ts";

type Code = string | undefined;

export function addCurrencyCommands(program: Command, sessionOf: SessionOf): void {
  const currency = group(program, "pay currency");
  for (const add of [addAttest, addSupply, addFreeze]) add(currency, sessionOf);
}

interface AttestFlags {
  readonly report: string;
  readonly expires?: string;
}

function addAttest(currency: Command, sessionOf: SessionOf): void {
  const command = defineCommand(currency, "attest", {
    summary: "Confirm the issuer's total reserves, as the attestor",
    details: "The issuer can mint until the supply reaches this amount.",
    examples: ["pay currency attest 20000000 EUR --report reserves.pdf --as attestor"],
  })
    .addOption(requiredOption("--report <file>", "Your report, which is stored as a public file"))
    .option("--expires <duration>", "How long the attestation lasts (default: nearly the network's limit)");
  onWrite(
    addMoneyArguments(command),
    sessionOf,
    async (cli, text: string, code: Code, flags: AttestFlags) => {
      const { amount, currency: format } = await cli.money(text, code);
      const { files } = await attestReserves(cli.client, {
        amount,
        currency: format.code,
        report: await hashedFile(flags.report),
        expiresIn: optionalPeriod("--expires", flags.expires),
      });
      cli.done({
        message: `Attested reserves of ${await cli.client.money(amount, format.code)}.`,
        fields: filesField(cli, files),
        next: [`pay currency show ${format.code}`],
      });
    },
  );
}

function addSupply(currency: Command, sessionOf: SessionOf): void {
  const mint = defineCommand(currency, "mint", {
    summary: "Create money in a participant's account, as the issuer",
    examples: ["pay currency mint cy 500 EUR --as bank"],
  }).argument("<payee>", "The participant's name or id");
  onWrite(
    addMoneyArguments(mint),
    sessionOf,
    async (cli, payee: string, amount: string, code: Code, _: object) => {
      const { text, ...money } = await moneyOf(cli, amount, code);
      const { txid } = await mintMoney(cli.client, { ...money, to: await cli.participant(payee) });
      cli.done({ message: `Minted ${text} for ${payee}.`, fields: { txid: bytesToHex(txid) } });
    },
  );

  const burn = defineCommand(currency, "burn", {
    summary: "Destroy money in your own account, as the issuer",
    examples: ["pay currency burn 500 EUR --as bank"],
  });
  onWrite(addMoneyArguments(burn), sessionOf, async (cli, amount: string, code: Code, _: object) => {
    const { text, ...money } = await moneyOf(cli, amount, code);
    const { txid } = await burnMoney(cli.client, money);
    cli.done({ message: `Burned ${text}.`, fields: { txid: bytesToHex(txid) } });
  });

  const honour = defineCommand(currency, "honour", {
    summary: "Confirm that you have paid out a redemption, as the issuer",
    details: "`pay hold show` names the file with the holder's account details.",
    examples: ["pay currency honour hold1… --as bank"],
  }).argument("<hold>", HOLD_ARGUMENT);
  onWrite(honour, sessionOf, async (cli, name: string, _: object) => {
    const { txid } = await honourRedemption(cli.client, {
      hold: (await resolve(cli.client, holds, name)).id,
    });
    cli.done({ message: "Confirmed the payout.", fields: { txid: bytesToHex(txid) } });
  });
}

function addBalanceArguments(command: Command): Command {
  return command
    .argument("<participant>", "The account holder's name or id")
    .argument("[currency]", "The currency code, if the network has several");
}

async function balanceOf(cli: Invocation, holder: string, code: Code) {
  return { account: await cli.participant(holder), currency: (await cli.client.currency(code)).code };
}

function addFreeze(currency: Command, sessionOf: SessionOf): void {
  const freeze = defineCommand(currency, "freeze", {
    summary: "Stop debits of a participant's balance, as the issuer",
    examples: ["pay currency freeze ben EUR --legal-order court-order.pdf --as bank"],
  }).addOption(
    requiredOption("--legal-order <file>", "The order that requires it. The holder can read this file"),
  );
  onWrite(
    addBalanceArguments(freeze),
    sessionOf,
    async (cli, holder: string, code: Code, flags: { readonly legalOrder: string }) => {
      const balance = await balanceOf(cli, holder, code);
      const { files } = await freezeBalance(cli.client, {
        ...balance,
        legalOrder: await hashedFile(flags.legalOrder),
      });
      cli.done({ message: `Froze the ${balance.currency} of ${holder}.`, fields: filesField(cli, files) });
    },
  );

  const unfreeze = defineCommand(currency, "unfreeze", {
    summary: "Allow debits of a frozen balance again, as the issuer",
    examples: ["pay currency unfreeze ben EUR --as bank"],
  });
  onWrite(addBalanceArguments(unfreeze), sessionOf, async (cli, holder: string, code: Code, _: object) => {
    const balance = await balanceOf(cli, holder, code);
    const { txid } = await unfreezeBalance(cli.client, balance);
    cli.done({
      message: `Unfroze the ${balance.currency} of ${holder}.`,
      fields: { txid: bytesToHex(txid) },
    });
  });
}
