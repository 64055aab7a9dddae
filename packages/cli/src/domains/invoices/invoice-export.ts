/** `finance invoice export` and `order export`, which write EN 16931 invoices in UBL. */

import { equalBytes, type Id } from "@touchmark/core";
import { type Charge, parseParties, ublInvoice } from "@touchmark/standards";
import { invoices, orders } from "@touchmark/state";
import { resolvePreferred } from "@touchmark/tasks/internal";
import { readInvoiceCharge, readOrderCharge } from "@touchmark/tasks/internal/invoices";
import { type AddCommands, type CommandDeclaration, command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { readText, saveOutput } from "../../terminal/files.ts";
import { requiredOption } from "../../terminal/flags.ts";

interface ExportFlags {
  readonly parties: string;
  readonly number?: string;
  readonly out?: string;
}

/** Returns a test for whether the reader is one of these parties. Without a key, it is none of them. */
async function partyTest(cli: Invocation): Promise<(...parties: readonly Id<"acct">[]) => boolean> {
  const me = await cli.reader();
  return (...parties) => me !== undefined && parties.some((it) => equalBytes(it, me));
}

async function invoiceCharge(cli: Invocation, name: string): Promise<Charge> {
  const isMine = await partyTest(cli);
  const { id } = await resolvePreferred(cli.client, invoices, name, (it) => isMine(it.creditor, it.debtor));
  return await readInvoiceCharge(cli.client, id);
}

async function orderCharge(cli: Invocation, name: string): Promise<Charge> {
  const isMine = await partyTest(cli);
  const { id } = await resolvePreferred(
    cli.client,
    orders,
    name,
    ({ status, terms }) => status === "SETTLED" && isMine(terms.maker, terms.buyer),
  );
  return await readOrderCharge(cli.client, id);
}

export function exportCommand(
  usage: string,
  declaration: CommandDeclaration,
  read: (cli: Invocation, name: string) => Promise<Charge>,
): AddCommands {
  return command(usage, {
    ...declaration,
    details:
      "The parties file has the addresses, VAT numbers and VAT rates. Ledger amounts count as including VAT.",
    flags: [
      requiredOption("--parties <file>", "A YAML file with the details of the seller and the buyer"),
      ["--number <text>", "Your invoice number (default: the id on the ledger)"],
      ["--out <file>", "Write to this file instead of standard output"],
    ],
  }).onRead(async (cli, name: string, flags: ExportFlags) => {
    const { io, isJson } = cli.session;
    const parties = parseParties(flags.parties, await readText(io, flags.parties));
    const charge = await read(cli, name);
    const xml = ublInvoice(charge, parties, flags.number);
    if (flags.out === undefined) return isJson ? cli.out.record({ id: charge.id, xml }) : io.out(xml);

    saveOutput(flags.out, xml);
    const money = (amount: number) => cli.amount(amount, charge.currency.code);
    cli.done({
      message: `Wrote the ${charge.credits === undefined ? "invoice" : "credit note"} to ${flags.out}.`,
      fields: {
        number: flags.number ?? charge.id,
        total: await money(charge.total),
        due: await money(charge.total - charge.paid),
        currency: isJson ? charge.currency.code : undefined,
      },
    });
  });
}

const INVOICE_HELP: CommandDeclaration = {
  summary: "Export an invoice as EN 16931 UBL",
  examples: ['finance invoice export "Wheel hub" --parties parties.yaml --out invoice.xml --as mia'],
  argument: "The invoice's id or id prefix, or the title of its order's design",
};
const ORDER_HELP: CommandDeclaration = {
  summary: "Export what a settled order paid from escrow, as a paid EN 16931 UBL invoice",
  examples: ['order export "Wheel hub" --parties parties.yaml --number 2027-0042 --out invoice.xml --as mia'],
  argument: "The order's id or id prefix, or the title of its design",
};

export const addInvoiceExportCommands = commands(
  exportCommand("finance invoice export <invoice>", INVOICE_HELP, invoiceCharge),
  exportCommand("order export <order>", ORDER_HELP, orderCharge),
);
