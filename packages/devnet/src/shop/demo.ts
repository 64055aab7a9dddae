/** The shop demo. A customer without an account buys a part, and everyone who contributed is paid. */

import type { SealChip } from "@touchmark/client";
import { Amount, bytesToHex, equalBytes, type Id, must } from "@touchmark/core";
import { balances, orders } from "@touchmark/state";
import { participantName, TaskClient } from "@touchmark/tasks/internal";
import {
  chooseRegistrarServer,
  confirmEmail,
  sendEmailCode,
  signUp,
} from "@touchmark/tasks/internal/identity";
import { readAddress, readConversation, readTracking, sendMessage } from "@touchmark/tasks/internal/messages";
import { readBankActivity, readPayInInstructions, withdrawMoney } from "@touchmark/tasks/internal/payments";
import * as shop from "@touchmark/tasks/internal/shop";
import { acceptOrder, receiveOrder, shipOrder } from "@touchmark/tasks/trade";
import { attachSeals, createSeals, scanSeal } from "@touchmark/tasks/units";
import { watchBalances } from "../demos/balances.ts";
import { type Demo, expectEqual, formatCents, itemOf, mismatchError, POLL_MS } from "../demos/demo.ts";
import { publishOrRevise } from "../demos/designs.ts";
import { cornerBracket, modelFiles } from "../demos/models.ts";
import { CURRENCY } from "../devnet-home.ts";
import { chipsNamed } from "../equipment.ts";
import { emailedCode } from "../mail.ts";
import { publishRateCards } from "../rate-cards.ts";
import { testIban } from "../test-bank.ts";

const ADDRESS = {
  name: "Dana Weber",
  street: "Torstrasse 1",
  postcode: "10119",
  town: "Berlin",
  country: "DE",
};
const CHOICE = { quantity: 2, material: "PLA", colour: "black" };
const ROYALTY = Amount.of(80);
const QUESTION = "Could you leave the parcel with a neighbour?";
const TRACKING = { carrier: "DHL", number: "00340434161094042557" };
const CUSTOMER_IBAN = testIban(101);
const MAKER_IBAN = testIban(102);
const BANK_WAIT_MS = 120_000;

export async function runShopDemo(demo: Demo): Promise<void> {
  const { actors, apis, out, servers } = demo;
  out.note("", "== Shop ==", "Dana has no account, and wants two of Ada's shelf brackets.", "");
  const run = Date.now().toString(36);
  const [version] = await Promise.all([publishBracket(demo, run), publishRateCards(actors), servers.start()]);
  const price = await comparePrices(demo, version);
  const dana = await signUpCustomer(demo, `customer-${run}`);
  await payIn(demo, dana, price.dueNow);

  const reader = new TaskClient({ ...(await actors.as("mia")).options, apis });
  const watch = await watchBalances(actors, ["ada", "fund", "mia"], { reader });
  const { order } = await shop.buyPart(dana, { version, card: price.cardId, ...CHOICE, ...ADDRESS });
  await sendMessage(dana, { order, text: QUESTION });
  out.note("Dana orders from Mia, and sends her a message.");
  const chips = await fulfil(demo, order);
  expectEqual("the tracking number", (await readTracking(dana, order))?.number, TRACKING.number);
  await receiveOrder(new TaskClient({ ...dana.options, chips: async () => chips }), { order });
  expectEqual("the seal check", (await scanSeal(dana, { chip: itemOf(chips) })).isPresent, true);
  await shop.createReview(dana, { order, stars: 5, text: "Strong, and they fit perfectly." });
  expectEqual("the review", (await shop.readOrderReview(dana, order)) !== undefined, true);
  out.note(
    "Dana confirms receipt, checks a seal and gives five stars. The payment is split as her price showed:",
  );

  const { making, shipping, tax, fund } = price.lines;
  const earned = Amount.of(making + shipping + tax);
  await watch.check(out, {
    ada: [CHOICE.quantity * ROYALTY, "royalty (2 × 0.80)"],
    fund: [fund, "network fee"],
    mia: [earned, "making, shipping and tax"],
  });
  expectEqual("Dana's returned deposit", await freeBalance(dana), price.deposit);
  await withdraw(demo, earned);
}

async function publishBracket({ actors }: Demo, run: string): Promise<Id<"vers">> {
  const { version } = await publishOrRevise(await actors.as("ada"), {
    ...(await modelFiles("shelf-bracket", cornerBracket(), [{ colour: [70, 74, 84] }], run)),
    title: "Shelf bracket",
    description: "Holds a small shelf. It takes countersunk M5 screws.",
    currency: CURRENCY,
    price: ROYALTY,
    policy: "licensed",
    tags: ["bracket", "home"],
  });
  return version;
}

/** Prints every maker's price, and returns Mia's. */
async function comparePrices({ actors, out }: Demo, version: Id<"vers">): Promise<shop.MakerQuote> {
  const client = await actors.as("cy");
  const [{ part }, market] = await Promise.all([shop.designGoods(client, version), shop.Market.load(client)]);
  const quotes = await market.quotes(part, { ...CHOICE, country: ADDRESS.country, currency: CURRENCY });

  const rows = await Promise.all(
    quotes.map(async ({ card, total }) => ({
      maker: await participantName(client, card.maker),
      town: card.location.town,
      delivered: formatCents(total),
    })),
  );
  out.list(["maker", "town", "delivered"], rows, "No maker has a price.");

  const price = quotes.find((it) => equalBytes(it.card.maker, actors.account("mia")));
  if (price === undefined) throw mismatchError("Mia has no rate card for black PLA");
  return price;
}

async function signUpCustomer({ actors, out }: Demo, keyName: string): Promise<TaskClient> {
  // Dana has no account yet, so another participant's client reads the public records for her.
  const [client, signer] = await Promise.all([actors.as("cy"), actors.signer(keyName)]);
  const server = await chooseRegistrarServer(client, "customer");
  const sent = await sendEmailCode(client, server, `${keyName}@example.com`);
  const confirmation = await confirmEmail(client, server, sent, await emailedCode(actors, sent.email));

  const account = await signUp(client, {
    name: ADDRESS.name,
    country: ADDRESS.country,
    server,
    confirmation,
    signer,
  });
  if (account === undefined) throw mismatchError("the registrar did not admit the customer");
  out.note("", "Dana confirms her email address, and the registrar admits her at once.");
  return await actors.as(keyName);
}

async function freeBalance(client: TaskClient): Promise<number> {
  return (await client.get(balances, { account: await client.me(), currency: CURRENCY }))?.free ?? 0;
}

async function waitForBank(
  client: TaskClient,
  subject: string,
  isDone: () => Promise<boolean>,
): Promise<void> {
  const deadline = performance.now() + BANK_WAIT_MS;
  while (!(await isDone())) {
    if (performance.now() > deadline) throw mismatchError(`the test bank did not complete ${subject}`);
    await client.sleep(POLL_MS);
  }
}

async function payIn({ out }: Demo, dana: TaskClient, due: Amount): Promise<void> {
  const { testBank, amount, reference } = await readPayInInstructions(dana, CURRENCY, due);
  const body = JSON.stringify({ name: ADDRESS.name, iban: CUSTOMER_IBAN, amount, reference });
  const response = await fetch(`${must(testBank, "the test bank")}/api/transfers`, { method: "POST", body });
  expectEqual("the test bank's answer", response.status, 201);
  await waitForBank(dana, "the transfer", async () => (await freeBalance(dana)) === due);
  out.note(`She transfers ${formatCents(due)}, and the issuer credits it from the bank's statement.`);
}

async function fulfil({ actors, out }: Demo, order: Id<"ordr">): Promise<readonly SealChip[]> {
  const mia = await actors.as("mia");
  expectEqual("the address before acceptance", (await readAddress(mia, order)).status, "withheld");
  await acceptOrder(mia, { order });
  expectEqual("the address after acceptance", (await readAddress(mia, order)).status, "complete");

  const messages = await readConversation(mia, { kind: "order", id: order });
  expectEqual(
    "the messages",
    messages.flatMap(({ body }) => (body.kind === "text" ? [body.text] : [])),
    [QUESTION],
  );

  // Other demos leave Mia with several lots. The oldest is her regular stock.
  const record = await mia.require(orders, order);
  const [stock] = shop.isPurchase(record) ? await shop.lotsForPurchase(mia, record) : [];
  const { units } = await shop.markPurchaseMade(mia, { order, lot: stock?.id });

  const chips = await chipsNamed(actors, `shop-${bytesToHex(order)}`, units.length);
  await createSeals(await actors.as("sealer"), { chips });
  await attachSeals(mia, { order, chips });
  await shipOrder(mia, { order, ...TRACKING });
  out.note(
    `Mia accepts, which shows her the address. She makes ${units.map((it) => it.serial).join(" and ")}, and seals and ships them.`,
  );
  return chips;
}

async function withdraw({ actors, out }: Demo, amount: Amount): Promise<void> {
  const [mia, signer] = await Promise.all([actors.as("mia"), actors.signer("mia")]);
  const { hold } = await withdrawMoney(mia, {
    amount,
    currency: CURRENCY,
    iban: MAKER_IBAN,
    holder: "Mia Huber",
  });
  await waitForBank(mia, "the withdrawal", async () => {
    const { withdrawals } = await readBankActivity(mia, CURRENCY, signer);
    return withdrawals.some((it) => equalBytes(it.hold, hold) && it.status === "paid");
  });
  out.note("", `Mia withdraws ${formatCents(amount)}, and the test bank pays it from a pain.001 file.`);
}
