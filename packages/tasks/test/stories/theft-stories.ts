/** What a company does after a thief has used its key, as "Check your debts after a theft" describes. */
import { writeFileSync } from "node:fs";
import { expect } from "vitest";
import type { Story } from "../../../../test/support/stories/story.ts";

const ROLES = "--role maker --role designer --role supplier";

/** Returns the recovery code. */
async function register(story: Story, name: string): Promise<string> {
  const { out, err } = await story.attempt(`participant request --name ${name} --country DE --legal-id HRB1`);
  writeFileSync("request.json", out);
  await story.run(`participant approve request.json ${ROLES} --as registrar`);
  return /recovery code of this request: ([\w-]+)/.exec(err)?.[1] ?? "";
}

interface Debt {
  readonly reference: string;
  readonly buyer: string;
  readonly supplier: string;
  readonly price: number;
  readonly period: string;
}

/** The buyer receives one washer, for which the ledger issues an invoice. */
async function buyOnCredit(story: Story, { reference, buyer, supplier, price, period }: Debt): Promise<void> {
  const terms = `--line "${supplier}/${reference}=1 at ${price}" --payment invoice --payment-period ${period}`;
  await story.run(`part create ${reference} --as ${supplier}`);
  await story.run(`part share ${reference} --with ${buyer} --as ${supplier}`);
  await story.run(`production batch create ${reference} 1 --number B-${reference} --as ${supplier}`);
  await story.run(`purchase create PO-${reference} --from ${supplier} ${terms} --as ${buyer}`);
  await story.run(`purchase confirm PO-${reference} --as ${supplier}`);
  await story.run(`shipment despatch DN-${reference} --purchase PO-${reference} --as ${supplier}`);
  await story.run(`shipment receive DN-${reference} --as ${buyer}`);
}

/** Dana has real business. A thief then accepts two invoices from max, and Dana recovers with the key `owner`. */
async function recoverFromTheft(story: Story) {
  writeFileSync("code.txt", await register(story, "Dana"));
  await story.run("pay transfer dana 100 EUR --as cy");
  await buyOnCredit(story, { reference: "REAL", buyer: "dana", supplier: "sue", price: 7, period: "30d" });

  story.advance("2d");
  const theftDate = new Date().toISOString().slice(0, "2027-01-31".length);
  await buyOnCredit(story, { reference: "FAKE1", buyer: "dana", supplier: "max", price: 901, period: "1d" });
  await buyOnCredit(story, { reference: "FAKE2", buyer: "dana", supplier: "max", price: 902, period: "9d" });

  await story.run("key import safe code.txt");
  const { err } = await story.attempt("participant rotate --as safe --key owner --yes");
  return { theftDate, advice: err };
}

/** Gives Dana a design, a machine, stock, a unit and a receivable of 50 EUR. */
async function createAssets(story: Story): Promise<void> {
  await story.run(
    "design create clip.stl --title Clip --price 1 --policy open --material PA12=8g --as owner",
  );
  await story.run(
    "production machine create SLS-7 --model P4 --process sls --material PA12 --region DE --as owner",
  );
  await story.run("production lot create PA12 5kg --as owner");
  await story.run("production job start Clip --stock --quantity 1 --as owner");
  await story.run("production job finish Clip --as owner");

  await story.run("part create SOLD --as owner");
  await story.run("part share SOLD --with mia --as owner");
  await story.run("production batch create SOLD 1 --number B-SOLD --as owner");
  await story.run(
    'purchase create PO-SOLD --from dana --line "dana/SOLD=1 at 50" --payment invoice --as mia',
  );
  await story.run("purchase confirm PO-SOLD --as owner");
  await story.run("shipment despatch DN-SOLD --purchase PO-SOLD --as owner");
  await story.run("shipment receive DN-SOLD --as mia");
}

export const THEFT_STORIES: Readonly<Record<string, (story: Story) => Promise<void>>> = {
  async "a recovery names the command that lists the debts since the theft, page by page"(story) {
    const { theftDate, advice } = await recoverFromTheft(story);
    expect(advice).toContain('"Move to a new account"');

    const command = /run: touchmark (finance invoice list .*)/.exec(advice)?.[1] ?? "";
    const list = command.replace("DATE", theftDate);
    const debts = await story.run(list);
    expect(debts.match(/[\d.]+ EUR/g)).toEqual(["902.00 EUR", "901.00 EUR"]);

    const first = await story.attempt(`${list} --limit 1`);
    const after = /--after \S+/.exec(first.out)?.[0];
    expect(first.out).not.toContain("901.00 EUR");
    expect(await story.run(`${list} --limit 1 ${after}`)).toContain("901.00 EUR");

    const request = await story.attempt("participant request-recovery dana --key spare");
    expect(request.err).toContain(command.replace("--as owner", "--as spare"));
  },

  async "a company in default moves to a new account, which keeps its income and can buy on credit"(story) {
    await recoverFromTheft(story);
    await createAssets(story);
    await story.run("finance invoice pay REAL --as owner");

    await register(story, "Nova");
    await story.run("part share REAL --with nova --as sue");
    const money = await story.balance("owner");
    await story.run(`pay transfer nova ${(money / 100).toFixed(2)} EUR --as owner`);

    story.advance("2d");
    const order = 'purchase create PO-NEXT --from sue --line "sue/REAL=1 at 7" --payment invoice';
    expect(await story.failure(`${order} --as owner`)).toContain("IN_DEFAULT");

    for (const line of [
      "design sale create Clip --to nova --price 0 --as owner",
      "design sale accept Clip --unchecked --as nova",
      "design assign Clip --to nova --as owner",
      "production machine transfer SLS-7 --to nova --as owner",
      "production machine accept SLS-7 --as nova",
      "shipment despatch MOVE-1 --lot PA12 --to nova --as owner",
      "shipment receive MOVE-1 --as nova",
      "unit transfer CLIP-1 --to nova --as owner",
      "unit accept CLIP-1 --as nova",
      "finance receivable transfer SOLD --to nova --as owner",
      "finance receivable accept SOLD --as nova",
      `${order} --as nova`,
    ]) {
      await story.run(line);
    }

    const changes = await story.watchBalances("nova", "max");
    story.advance("31d");
    expect(await changes()).toEqual({ nova: 5_000, max: 0 });
    expect(await story.balance("nova")).toBe(money + 5_000);
  },
};
