import {
  attestReserves,
  burnMoney,
  bytesToHex,
  freezeBalance,
  holds,
  honourRedemption,
  mintMoney,
  resolve,
  unfreezeBalance,
} from "@touchmark/client";
import type { Command } from "commander";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task } from "../common/task.ts";
import { addMoneyArguments, HOLD_ARGUMENT, moneyOf } from "./pay.ts";
import { filesField, hashedFile, optionalPeriod } from "./trade-flags.ts";

type Code = string | undefined;

export function addCurrencyTasks(program: Command, sessionOf: SessionOf): void {
  const currency = subcommand(program, "currency");
  for (const add of [addAttest, addSupply, addFreeze]) add(currency, sessionOf);
}

interface AttestFlags {
  readonly report: string;
  readonly expires?: string;
}

function addAttest(currency: Command, sessionOf: SessionOf): void {
  const command = defineTask(currency, "attest", {
    summary: "Confirm the issuer's total reserves, as the attestor",
    details: "The issuer can mint until the supply reaches this amount.",
    examples: ["currency attest 20000000 EUR --report reserves.pdf --as attestor"],
  })
    .addOption(requiredOption("--report <file>", "Your report, which is stored as a public file"))
    .option("--expires <duration>", "How long the attestation lasts (default: nearly the network's limit)");
  onWrite(
    addMoneyArguments(command),
    sessionOf,
    async (task, text: string, code: Code, flags: AttestFlags) => {
      const { amount, currency: format } = await task.money(text, code);
      const { files } = await attestReserves(task.client, {
        amount,
        currency: format.code,
        report: await hashedFile(flags.report),
        expiresIn: optionalPeriod("--expires", flags.expires),
      });
      task.done({
        message: `Attested reserves of ${await task.client.money(amount, format.code)}.`,
        fields: filesField(task, files),
        next: [`currency show ${format.code}`],
      });
    },
  );
}

function addSupply(currency: Command, sessionOf: SessionOf): void {
  const mint = defineTask(currency, "mint", {
    summary: "Create money in a participant's account, as the issuer",
    examples: ["currency mint cy 500 EUR --as bank"],
  }).argument("<payee>", "The participant's name or id");
  onWrite(
    addMoneyArguments(mint),
    sessionOf,
    async (task, payee: string, amount: string, code: Code, _: object) => {
      const { text, ...money } = await moneyOf(task, amount, code);
      const { txid } = await mintMoney(task.client, { ...money, to: await task.participant(payee) });
      task.done({ message: `Minted ${text} for ${payee}.`, fields: { txid: bytesToHex(txid) } });
    },
  );

  const burn = defineTask(currency, "burn", {
    summary: "Destroy money in your own account, as the issuer",
    examples: ["currency burn 500 EUR --as bank"],
  });
  onWrite(addMoneyArguments(burn), sessionOf, async (task, amount: string, code: Code, _: object) => {
    const { text, ...money } = await moneyOf(task, amount, code);
    const { txid } = await burnMoney(task.client, money);
    task.done({ message: `Burned ${text}.`, fields: { txid: bytesToHex(txid) } });
  });

  const honour = defineTask(currency, "honour", {
    summary: "Confirm that you have paid out a redemption, as the issuer",
    details: "`pay show` names the file with the holder's account details.",
    examples: ["currency honour hold1… --as bank"],
  }).argument("<hold>", HOLD_ARGUMENT);
  onWrite(honour, sessionOf, async (task, name: string, _: object) => {
    const { txid } = await honourRedemption(task.client, {
      hold: (await resolve(task.client, holds, name)).id,
    });
    task.done({ message: "Confirmed the payout.", fields: { txid: bytesToHex(txid) } });
  });
}

function addBalanceArguments(command: Command): Command {
  return command
    .argument("<participant>", "The account holder's name or id")
    .argument("[currency]", "The currency code, if the network has several");
}

async function balanceOf(task: Task, holder: string, code: Code) {
  return { account: await task.participant(holder), currency: (await task.client.currency(code)).code };
}

function addFreeze(currency: Command, sessionOf: SessionOf): void {
  const freeze = defineTask(currency, "freeze", {
    summary: "Stop debits of a participant's balance, as the issuer",
    examples: ["currency freeze ben EUR --legal-order court-order.pdf --as bank"],
  }).addOption(
    requiredOption("--legal-order <file>", "The order that requires it. The holder can read this file"),
  );
  onWrite(
    addBalanceArguments(freeze),
    sessionOf,
    async (task, holder: string, code: Code, flags: { readonly legalOrder: string }) => {
      const balance = await balanceOf(task, holder, code);
      const { files } = await freezeBalance(task.client, {
        ...balance,
        legalOrder: await hashedFile(flags.legalOrder),
      });
      task.done({ message: `Froze the ${balance.currency} of ${holder}.`, fields: filesField(task, files) });
    },
  );

  const unfreeze = defineTask(currency, "unfreeze", {
    summary: "Allow debits of a frozen balance again, as the issuer",
    examples: ["currency unfreeze ben EUR --as bank"],
  });
  onWrite(addBalanceArguments(unfreeze), sessionOf, async (task, holder: string, code: Code, _: object) => {
    const balance = await balanceOf(task, holder, code);
    const { txid } = await unfreezeBalance(task.client, balance);
    task.done({
      message: `Unfroze the ${balance.currency} of ${holder}.`,
      fields: { txid: bytesToHex(txid) },
    });
  });
}
