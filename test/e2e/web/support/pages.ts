/** Every page of the app, with the records of the demo. */
import {
  Amount,
  acceptOrder,
  advances,
  approveOrderChange,
  bytesSource,
  bytesToHex,
  cancelContract,
  consentToChange,
  DAY,
  fundAdvance,
  idToText,
  offerContract,
  openRecall,
  openReward,
  orders,
  parseMeasurement,
  placeOrder,
  proposeOrderChange,
  proposeSpending,
  registerLot,
  requestAdvance,
  resolveVersion,
  rfqs,
  sealsOnUnits,
  versionFiles,
} from "@touchmark/client";
import { equalBytes, type Id, must } from "@touchmark/core";
import { clientOf } from "./devnet.ts";

/** The paths to open as each participant. A visitor has no name. */
export const PAGES: Readonly<Record<string, readonly string[]>> = {
  "": [
    "/",
    "/designs/:version",
    "/makers",
    "/participants/:account",
    "/join",
    "/sign-in",
    "/orders",
    "/p/:unit",
    "/p/unknown",
    "/01/09521234000013/21/LONG-CABINET-HINGE-1",
    "/p",
    "/unknown",
  ],
  cy: [
    "/designs/:version/order",
    "/orders",
    "/orders/:order",
    "/rfqs",
    "/rfqs/new?design=:version",
    "/rfqs/:rfq",
    "/contracts",
    "/contracts/new",
    "/contracts/:contract",
    "/rewards",
    "/rewards/new",
    "/rewards/:reward",
    "/inbox",
    "/balances",
    "/units",
    "/units/check/:seal",
    "/maintenance",
    "/maintenance/:unit",
    "/warranties",
    "/warranties/cores",
    "/warranties/licences",
    "/recalls",
    "/channels",
    "/account",
  ],
  ben: ["/publish", "/my/designs", "/earnings", "/files", "/files/:file"],
  mia: [
    "/assemblies",
    "/workshop",
    "/workshop/materials",
    "/workshop/seals",
    "/workshop/offers",
    "/workshop/offers/new",
    "/workshop/jobs",
    "/labels",
    "/recalls/:recall",
  ],
  financier: ["/invoices", "/invoices/:invoice", "/orders/:financedOrder"],
  registrar: ["/registrar"],
  "operator-0": [
    "/governance",
    "/governance/:proposal",
    "/explorer",
    "/explorer/blocks",
    "/explorer/blocks/:height",
    "/explorer/transactions",
    "/explorer/transactions/:txid",
    "/explorer/validators",
    "/explorer/records/:id",
    "/explorer/search?q=hinge",
    "/explorer/api",
  ],
};

/** The shared devnet has no channel, so channels.long.test.ts opens these. */
export const CHANNEL_PAGES: readonly string[] = ["/channels/:channel"];

/** Max borrows against an order that is then cancelled, which is the quickest way to an invoice. */
async function financedOrder(version: Id<"vers">, home: string | undefined) {
  const [cy, max, financier] = await Promise.all([
    clientOf("cy", home),
    clientOf("max", home),
    clientOf("financier", home),
  ]);
  const deal = { version, qty: 1, currency: "EUR", unitPrice: Amount.of(2_000), maker: await max.me() };
  const { order } = await placeOrder(cy, deal);
  await acceptOrder(max, { order });
  const loan = { financier: await financier.me(), amount: Amount.of(1_000), repayment: Amount.of(1_020) };
  const { advance } = await requestAdvance(max, { order, ...loan });
  await proposeOrderChange(max, { order, change: { kind: "cancel" } });
  await fundAdvance(financier, { advance });
  await consentToChange(financier, { advance });
  await approveOrderChange(cy, { order });
  const invoice = must((await max.require(advances, advance)).shortfall, "the invoice for the shortfall");
  return { financedOrder: idToText("ordr", order), invoice: idToText("inv", invoice) };
}

/** Finds the demo's records, and opens a proposal. Returns a function that fills in the parameters of a path. */
export async function demoPaths(home?: string): Promise<(pattern: string) => string> {
  const client = await clientOf("cy", home);
  const { id: version } = await resolveVersion(client, "Long cabinet hinge");
  const settledOrders = await client.api.list(orders, { status: "SETTLED", limit: 1_000 });
  const order = must(
    settledOrders.items.find((it) => equalBytes(it.record.terms.version, version)),
    "the demo's order",
  );
  const unit = must(order.record.units[0], "a unit");
  const [seal] = await sealsOnUnits(client, [unit]);
  const [rfq] = (await client.api.list(rfqs, { status: "AWARDED" })).items;
  const file = (await versionFiles(client, version)).find((it) => it.role === "content");
  const document = { name: "reasons.txt", source: bytesSource(Buffer.from(`A workshop on ${Date.now()}`)) };
  const spending = { to: order.record.terms.maker, amount: Amount.of(100), currency: "EUR", document };
  const { proposal } = await proposeSpending(await clientOf("operator-0", home), spending);
  // Cancelled at once, so that other tests can still transfer the unit.
  const rental = { customer: order.record.terms.maker, currency: "EUR", periodPrice: Amount.of(100) };
  const { contract } = await offerContract(client, { unit, ...rental, period: DAY, periods: 7 });
  await cancelContract(client, { contract });
  const amount = Amount.of(10);
  const { reward } = await openReward(client, {
    ...{ name: "Repairs", currency: "EUR", budget: amount, cap: amount, endsIn: DAY },
    rates: [{ activity: "repair", amount }],
    attestors: [order.record.terms.arbiter],
  });
  // No unit is made from this lot, so other tests see no recall.
  const sue = await clientOf("sue", home);
  const { lot } = await registerLot(sue, { material: "TPU", quantity: parseMeasurement("1kg") });
  const { recall } = await openRecall(sue, { source: { kind: "lot", id: lot }, reason: "Wrong hardness" });
  const block = must(
    (await client.api.blocks()).items.find((it) => it.transactionCount > 0),
    "a block",
  );
  const [transaction] = (await client.api.block(block.height)).transactions;
  const parameters: Readonly<Record<string, string>> = {
    version: idToText("vers", version),
    account: idToText("acct", order.record.terms.maker),
    order: idToText("ordr", order.id),
    id: idToText("ordr", order.id),
    unit: idToText("unit", unit),
    recall: idToText("rcll", recall),
    seal: idToText("seal", must(seal, "a seal").seal),
    rfq: idToText("rfq", must(rfq, "an RFQ").id),
    contract: idToText("ctrt", contract),
    file: idToText("file", must(file, "a file").file),
    reward: idToText("rwrd", reward),
    ...(await financedOrder(version, home)),
    proposal: idToText("prop", proposal),
    height: `${block.height}`,
    txid: bytesToHex(must(transaction, "a transaction").txid),
  };
  return (pattern) => pattern.replaceAll(/:(\w+)/g, (_, key) => must(parameters[key], key));
}
