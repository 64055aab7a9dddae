import { parseMoney } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { readBankActivity, readPayInInstructions, WITHDRAWAL_TEXTS } from "@touchmark/tasks/payments";
import { command, commands } from "../session/command.ts";
import type { Flag } from "../terminal/flags.ts";

interface Flags {
  readonly currency?: string;
  readonly amount?: string;
}

const CURRENCY: Flag = ["--currency <code>", "Needed only if the network has several"];

const addCommand = command("pay add-money", {
  summary: "Show the bank details for adding money to your balance",
  details:
    "The currency's issuer signs the details. With --json, `epcQr` is the text of a QR code for banking apps.",
  examples: ["pay add-money --amount 50 --as cy"],
  flags: [["--amount <amount>", "The amount that you want to transfer"], CURRENCY],
}).onRead(async ({ client, out, session }, flags: Flags) => {
  const format = await client.currency(flags.currency);
  const wanted = flags.amount === undefined ? undefined : parseMoney(flags.amount, format);
  const { epcQr, ...details } = await readPayInInstructions(client, format.code, wanted);
  out.record({ ...details, currency: format.code, ...(session.isJson && { epcQr }) });
  out.note("Include the reference in your transfer.");
  out.verification(true);
});

const listCommand = command("pay withdrawals", {
  summary: "List your latest withdrawals, as the currency's issuer reports them",
  examples: ["pay withdrawals --as mia"],
  flags: [CURRENCY],
  csv: true,
}).onRead(async (cli, flags: Flags) => {
  const { client, out, session } = cli;
  const { code } = await client.currency(flags.currency);
  const { withdrawals } = await readBankActivity(client, code, await client.signer());
  const rows = withdrawals.map(async ({ hold, amount, requestedAt, status }) => ({
    requested: out.time(requestedAt),
    amount: await cli.amount(amount, code),
    currency: code,
    status: session.isJson ? status : WITHDRAWAL_TEXTS[status],
    hold: idToText("hold", hold),
  }));
  out.list(["requested", "amount", "status", "hold"], await Promise.all(rows), "No withdrawals.", {
    csvColumns: ["currency"],
  });
});

export const addBankCommands = commands(addCommand, listCommand);
