/** Mia runs Tryton. She buys pellets from Sue, moulds knobs and sells them to Max. */
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test, vi } from "vitest";
import { inProcessDevnet, scratchFile, type TestDevnet } from "../../support/devnet.ts";
import { stl } from "../../support/guides/sample-files.ts";
import { claimPorts } from "../../support/ports.ts";
import { eventually } from "./support/command.ts";
import { Company } from "./support/company.ts";
import { TcpProxy } from "./support/tcp-proxy.ts";
import { Tryton } from "./support/tryton.ts";

const MESSAGE = "touchmark.message";

let devnet: TestDevnet;
let mia: Company;
let tryton: Tryton;
/** Between the connector and Mia's server. */
let link: TcpProxy;

beforeAll(async () => {
  devnet = await inProcessDevnet();
  tryton = new Tryton((await claimPorts()) + 1);
  const config = `webhooks:\n  allowed-origins: [${tryton.url}]\n`;
  mia = await Company.start(devnet, "mia", { config, ending: "kill" });
  link = await TcpProxy.start(Number(new URL(mia.server.url).port));
  await tryton.start(link.url, mia.apiKey);
});

beforeEach(() => {
  onTestFailed(() => console.error(tryton.output, mia.server.output));
});

afterAll(async () => {
  await tryton?.kill();
  await link?.stop();
  await mia?.server.close();
  await devnet?.stop();
});

const product = (code: string) => tryton.idOf("product.product", { code });
const location = (type: string) =>
  tryton.idOf("stock.location", type === "storage" ? { code: "STO" } : { type });
const lot = (number: string) => eventually(() => tryton.idOf("stock.lot", { number }));

/** Waits until the connector is idle, and returns the messages that failed. */
async function failures() {
  await eventually(async () =>
    expect(await tryton.read(MESSAGE, { state: "pending" }, ["kind"])).toEqual([]),
  );
  return await tryton.read(MESSAGE, { state: "failed" }, ["kind", "error"]);
}

async function move(number: string, quantity: number, from: string, to: string) {
  const [found = {}] = await tryton.read("stock.lot", { number }, ["product", "default_uom"]);
  const goods = { lot: found["id"], product: found["product"], unit: found["default_uom"], quantity };
  return { ...goods, from_location: await location(from), to_location: await location(to) };
}

async function pricedMove(...args: Parameters<typeof move>) {
  const currency = await tryton.idOf("currency.currency", { code: "EUR" });
  return { ...(await move(...args)), unit_price: 0, currency };
}

async function book(...args: Parameters<typeof move>): Promise<void> {
  const values = await move(...args);
  const { from_location, to_location } = values;
  const id = await tryton.create("stock.shipment.internal", {
    from_location,
    to_location,
    moves: [["create", [values]]],
  });
  await tryton.press("stock.shipment.internal", id, "wait", "assign_force", "do");
}

async function loseAnswer(proxy: TcpProxy, request: string, cause: () => Promise<unknown>): Promise<void> {
  const onCut = vi.fn();
  void proxy.cutAt(request, { isDelivered: true }).then(onCut);
  await cause();
  await eventually(() => expect(onCut, request).toHaveBeenCalled());
}

/** Kills Tryton when the server has answered this request, and before the answer arrives. */
async function killTrytonAt(request: string, cause: () => Promise<unknown>): Promise<void> {
  await loseAnswer(link, request, cause);
  await tryton.kill();
  link.restore();
  await tryton.start(link.url, mia.apiKey);
}

/** Kills the server when the node has its transaction, and before the receipt arrives. */
async function killServerDuring(cause: () => Promise<unknown>): Promise<void> {
  const { server } = mia;
  await loseAnswer(server.network, "POST /v1/transactions", cause);
  await server.stop();
  server.network.restore();
  await server.start("kill");
}

async function receivePellets(): Promise<void> {
  // Sue's part does not exist yet, so this message fails. The opening stock after it must still go out.
  await tryton.call("product.product.write", [await product("PELLETS")], { touchmark_source: "sue/PA6@" });
  await tryton.create("stock.lot", { number: "OPENING", product: await product("PELLETS") });
  await book("OPENING", 5, "lost_found", "storage");
  expect(await failures()).toMatchObject([{ kind: "supplier_part", error: expect.stringContaining("PA6") }]);
  await tryton.idOf("res.notification", { model: MESSAGE });
  await devnet.run("part create PA6 --unit kg --as sue");
  await devnet.run("part share PA6 --with mia --as sue");
  await tryton.press(MESSAGE, await tryton.idOf(MESSAGE, { state: "failed" }), "retry");
  expect(await failures()).toEqual([]);

  await devnet.run("production batch create PA6 20kg --number P1 --as sue");
  await devnet.run("production batch create PA6 20kg --number P2 --as sue");
  await devnet.run("shipment despatch DN1 --to mia --lot P1=10kg --lot P2=3kg --as sue");
  await devnet.run("service recall create --lot P2 --reason Damp --as sue");
  // The connector reads the recall after it has created the lot and its move, but before it commits them.
  await killTrytonAt("GET /v1/records/recalls/", () =>
    devnet.run("shipment receive DN1 --acknowledge-warnings --as mia"),
  );
  await lot("P2");
}

async function makeKnobs(
  batch = "K1",
  used: Record<string, number> = { OPENING: 0.6, P1: 1.5 },
): Promise<void> {
  const inputs = await Promise.all(
    Object.entries(used).map(([number, kg]) => move(number, kg, "storage", "production")),
  );
  const production = await tryton.create("production", {
    location: await location("production"),
    inputs: [["create", inputs]],
    outputs: [["create", [await pricedMove(batch, 100, "production", "storage")]]],
  });
  await tryton.press("production", production, "wait", "assign_force", "run", "do");
}

/** Sends the only waiting shipment, and returns its number. */
async function ship(number: string): Promise<string> {
  const id = await tryton.idOf("stock.shipment.out", { state: "waiting" });
  const pick = await tryton.idOf("stock.move", { "to_location.code": "OUT", state: "draft" });
  await tryton.call("stock.move.write", [pick], { lot: await lot(number) });
  await tryton.press("stock.shipment.out", id, "assign_force", "pick", "pack", "do");
  expect(await failures()).toEqual([]);
  return String((await tryton.read("stock.shipment.out", { id }, ["number"]))[0]?.["number"]);
}

/** Waits until these lots have these quantities, both in Tryton and on the ledger. */
async function expectStock(expected: Record<string, number>): Promise<void> {
  const context = { locations: [await location("warehouse")] };
  expect(await failures()).toEqual([]);
  for (const [number, quantity] of Object.entries(expected))
    await eventually(async () => {
      const found = await tryton.read("stock.lot", { number }, ["quantity", "touchmark_id"], context);
      expect(found, number).toMatchObject([{ quantity }]);
      const { body } = await mia.get(`/v1/records/lots/${found[0]?.["touchmark_id"]}`);
      expect(body.record.left, number).toBe(`${quantity}`);
    });
}

async function expectToShip(...quantities: readonly number[]): Promise<void> {
  await eventually(async () => {
    const moves = await tryton.read("stock.move", { "to_location.type": "customer", state: "draft" }, [
      "quantity",
    ]);
    expect(moves.map((it) => it["quantity"])).toEqual(quantities);
  });
}

async function sellKnobs(): Promise<void> {
  await devnet.run("part share KNOB --with max --as mia");
  await devnet.run('purchase create PO7 --from mia --line "mia/KNOB=60 at 0.25" --as max');
  const sale = await eventually(() => tryton.idOf("sale.sale", { reference: "PO7" }));
  expect(await tryton.read("sale.sale", {}, ["party.name", "total_amount", "description"])).toMatchObject([
    {
      "party.": { name: "max" },
      total_amount: { decimal: "15.00" },
      description: expect.stringMatching(/^Payment /),
    },
  ]);
  await tryton.press("sale.sale", sale, "quote", "confirm");
  await ship("K1");
  await eventually(() => devnet.run("shipment show 1 --as max"));
  await devnet.run("shipment receive 1 --as max");
  await eventually(async () =>
    expect((await mia.get("/v1/records/purchases/PO7")).body.record.status).toBe("COMPLETED"),
  );
}

/** The server sends every event again, and then the recall. */
async function recallPellets(): Promise<void> {
  const [webhook] = (await mia.get("/webhooks")).body.items;
  expect((await mia.post(`/webhooks/${webhook.id}/resume`, { from: "0.0" })).status).toBe(200);
  await devnet.run("service recall create --lot P1 --reason Brittle --as sue");
  await eventually(async () => {
    const lots = await tryton.read("stock.lot", {}, ["number", "touchmark_recalls"]);
    expect(Object.fromEntries(lots.map((it) => [it["number"], it["touchmark_recalls"]]))).toEqual({
      OPENING: null,
      P1: expect.stringMatching(/^\w+: Brittle$/),
      P2: expect.stringMatching(/^\w+: Damp$/),
      K1: expect.stringMatching(/^\w+: Brittle$/),
    });
  });
  await tryton.idOf("sale.sale", {});
  await expect(makeKnobs()).rejects.toThrow("Lot P1 is recalled");
}

test("stock agrees in Tryton and on the ledger after each side is killed midway", async () => {
  await receivePellets();
  // The ledger would accept a write-off twice, so only the idempotency key prevents that.
  await killTrytonAt("POST /v1/tasks/production/lot/write-off", () =>
    book("P1", 0.25, "storage", "lost_found"),
  );
  expect(await failures()).toEqual([]);
  await killServerDuring(async () => {
    await book("OPENING", 1, "storage", "lost_found");
    await tryton.create("stock.lot", { number: "K1", product: await product("KNOB") });
    await makeKnobs();
  });
  await sellKnobs();
  await recallPellets();
  expect(await failures()).toEqual([]);

  const expected = ["K1 40", "OPENING 3.4", "P1 8.25", "P2 3"];
  const lots = await tryton.read("stock.lot", {}, ["number", "quantity"], {
    locations: [await location("warehouse")],
  });
  expect(lots.map((it) => `${it["number"]} ${it["quantity"]}`).toSorted()).toEqual(expected);
  await eventually(async () => {
    const items: { batchNumber: string; record: { left: string; partNumber?: string } }[] = (
      await mia.get("/v1/stock")
    ).body.items;
    const parts = items.filter((it) => it.record.partNumber !== undefined);
    expect(parts.map((it) => `${it.batchNumber} ${it.record.left}`).toSorted()).toEqual(expected);
  });
});

test("a withdrawn recall frees its lots, and no others", async () => {
  await devnet.run("service recall cancel Brittle --as sue");
  for (const number of ["P1", "K1"])
    await eventually(() => tryton.idOf("res.notification", { label: `Lot ${number} is no longer recalled` }));
  const lots = await tryton.read("stock.lot", {}, ["number", "touchmark_recalls"]);
  expect(lots.filter((it) => it["touchmark_recalls"])).toMatchObject([{ number: "P2" }]);
});

test("an inventory writes off a shortage, and puts a surplus in new lots", async () => {
  const pellets = await product("PELLETS");
  const lines = [
    { product: pellets, lot: await lot("OPENING"), quantity: 3 },
    { product: pellets, lot: await lot("P1"), quantity: 9 },
  ];
  const inventory = await tryton.create("stock.inventory", {
    location: await location("storage"),
    empty_quantity: "keep",
    lines: [["create", lines]],
  });
  await tryton.press("stock.inventory", inventory, "complete_lines", "confirm");
  await expectStock({ OPENING: 3, P1: 8.25, "P1/COUNT": 0.25, "P1-FOUND/COUNT": 0.5 });
});

test("a sale follows a changed order, a reversed despatch, a return and the order's closing", async () => {
  await devnet.run('purchase create PO8 --from mia --line "mia/KNOB=20 at 0.25" --as max');
  const sale = await eventually(() => tryton.idOf("sale.sale", { reference: "PO8" }));
  // The change confirms the order after the connector's checks, and before its request arrives.
  const isHeld = link.cutAt("POST /v1/tasks/purchase/confirm HTTP", { isDelivered: false });
  await tryton.press("sale.sale", sale, "quote", "confirm");
  await isHeld;
  await devnet.run("purchase change PO8 --line mia/KNOB=12 --as max");
  await devnet.run("purchase accept-change PO8 --as mia");
  link.restore();
  expect(await failures()).toEqual([]);
  await expectToShip(12);
  await mia.task("shipment/reverse", { shipment: await ship("K1"), reason: "Too early" });
  await expectStock({ K1: 28, "K1/BACK": 12 });
  await expectToShip(12);

  const shipment = await ship("K1/BACK");
  await eventually(() => devnet.run(`shipment receive ${shipment} --as max`));
  await devnet.run(
    `shipment return ${shipment} --goods KNOB=5 --reference RMA1 --reason Loose --replace --as max`,
  );
  await devnet.run("shipment receive RMA1 --as mia");
  await expectStock({ "K1/BACK": 0, "K1/RETURN": 5 });
  await tryton.idOf("stock.move", { "from_location.type": "customer", "to_location.code": "IN" });
  await expectToShip(5);
  await devnet.run("purchase close PO8 --as max");
  await expectToShip();
});

test("an outside customer gets a delivery link despite a late recall, and returns some of the goods", async () => {
  const customer = await tryton.create("party.party", { name: "Nord Pumps" });
  const address = await tryton.create("party.address", { party: customer });
  const zone = (code: string) => tryton.idOf("stock.location", { code });
  const sent = { ...(await pricedMove("P1", 2, "storage", "customer")), from_location: await zone("OUT") };
  const id = await tryton.create("stock.shipment.out", {
    customer,
    warehouse_storage: await zone("STO"),
    warehouse_output: sent.from_location,
    delivery_address: address,
    moves: [["create", [sent]]],
  });
  await tryton.press("stock.shipment.out", id, "wait");
  // The recall opens after the goods have left, and before the connector's request arrives.
  const recallMeanwhile = async () => {
    await link.cutAt("POST /v1/tasks/shipment/despatch HTTP", { isDelivered: false });
    await devnet.run("service recall create --lot P1 --reason Discoloured --as sue");
    link.restore();
  };
  const [, number] = await Promise.all([recallMeanwhile(), ship("P1")]);
  const label = `Touchmark: despatch ${number} has a warning`;
  expect(await tryton.read("res.notification", { label }, ["description"])).toMatchObject([
    { description: expect.stringContaining("Discoloured") },
  ]);
  const delivery = await devnet.json<{ receiver: string; link: string }>(`shipment show ${number} --as mia`);
  expect(delivery.receiver).toContain("Nord Pumps");
  expect(await tryton.read("stock.shipment.out", { id }, ["touchmark_link"])).toMatchObject([
    { touchmark_link: expect.stringContaining(delivery.link.replace(new URL(delivery.link).origin, "")) },
  ]);

  const back = { ...(await pricedMove("P1", 0.5, "customer", "storage")), to_location: await zone("IN") };
  const returned = await tryton.create("stock.shipment.out.return", {
    customer,
    contact_address: address,
    warehouse_storage: await zone("STO"),
    warehouse_input: back.to_location,
    moves: [["create", [back]]],
  });
  await tryton.press("stock.shipment.out.return", returned, "receive", "do");
  await expectStock({ P1: 6.25, "P1/RETURN": 0.5 });
});

test("a return to a supplier is booked once, whichever side makes it", async () => {
  const values = await pricedMove("P2", 1, "storage", "supplier");
  const id = await tryton.create("stock.shipment.in.return", {
    supplier: await tryton.create("party.party", { name: "Sue" }),
    from_location: values.from_location,
    to_location: values.to_location,
    moves: [["create", [values]]],
  });
  await tryton.press("stock.shipment.in.return", id, "wait", "assign_force", "do");
  await expectStock({ P2: 2 });
  const goods = [{ item: "P2", quantity: "0.5 kg" }];
  await mia.task("shipment/return", { shipment: "DN1", reference: "RMA2", reason: "Damp", goods });
  await expectStock({ P2: 1.5 });
  await mia.task("shipment/reverse", { shipment: "RMA2", reason: "Wrong bag" });
  await expectStock({ "P2/BACK": 0.5 });
  expect(await tryton.read("stock.lot", { number: "P2/BACK" }, ["touchmark_recalls"])).toMatchObject([
    { touchmark_recalls: expect.stringContaining("Damp") },
  ]);
});

test("confirming a sale succeeds if a change has confirmed its order before the dry run", async () => {
  await devnet.run('purchase create PO10 --from mia --line "mia/KNOB=2 at 0.25" --as max');
  await devnet.run("purchase change PO10 --line mia/KNOB=3 --as max");
  await devnet.run("purchase accept-change PO10 --as mia");
  await eventually(() => tryton.idOf("res.notification", { label: "Purchase order PO10 was changed" }));
  await tryton.press("sale.sale", await tryton.idOf("sale.sale", { reference: "PO10" }), "quote", "confirm");
  expect(await failures()).toEqual([]);
});

test("the connector confirms no price that the sale does not show", async () => {
  await devnet.run('purchase create PO9 --from mia --line "mia/KNOB=2 at 3" --as max');
  const sale = await eventually(() => tryton.idOf("sale.sale", { reference: "PO9" }));
  const line = await tryton.idOf("sale.line", { sale });
  await tryton.call("sale.line.write", [line], { unit_price: 4 });
  await tryton.press("sale.sale", sale, "quote", "confirm");
  expect(await failures()).toMatchObject([{ error: expect.stringContaining("prices of order PO9") }]);
  expect((await mia.get("/v1/records/purchases/PO9")).body.record).toMatchObject({ status: "PLACED" });

  await devnet.run("purchase confirm PO9 --as mia");
  await tryton.press(MESSAGE, await tryton.idOf(MESSAGE, { state: "failed" }), "retry");
  expect(await failures()).toEqual([]);
});

test("the connector confirms an order as it was placed, and agrees to no change", async () => {
  await devnet.run('purchase create PO11 --from mia --line "mia/KNOB=2 at 3" --as max');
  const sale = await eventually(() => tryton.idOf("sale.sale", { reference: "PO11" }));
  await devnet.run("purchase change PO11 --line mia/KNOB=5 --as max");
  await tryton.press("sale.sale", sale, "quote", "confirm");
  expect(await failures()).toEqual([]);
  const { record } = (await mia.get("/v1/records/purchases/PO11")).body;
  expect(record).toMatchObject({ status: "CONFIRMED", lines: [{ quantity: "2" }] });
});

test("a batch pays royalties only after a person has entered the digest of their terms", async () => {
  const model = scratchFile("dial.stl", stl("dial"));
  const { version } = await devnet.json(
    `design create ${model} --title Dial --policy open --price 0.05 --as ada`,
  );
  const knob = await product("KNOB");
  await tryton.call("product.product.write", [knob], { touchmark_id: version });
  await tryton.create("stock.lot", { number: "K2", product: knob });
  await makeKnobs("K2", { OPENING: 1 });
  const error = String((await failures())[0]?.["error"]);
  expect(error).toMatch(/TERMS_REQUIRED.*5\.00 EUR/);
  await tryton.call("product.product.write", [knob], { touchmark_terms: error.split(" ").at(-1) });
  await tryton.press(MESSAGE, await tryton.idOf(MESSAGE, { state: "failed" }), "retry");
  expect(await failures()).toEqual([]);
});

test("the connector refuses a webhook with a wrong signature", async () => {
  const response = await fetch(`${tryton.url}/touchmark/webhook`, {
    method: "POST",
    headers: {
      "webhook-id": "forged",
      "webhook-timestamp": `${Math.floor(Date.now() / 1_000)}`,
      "webhook-signature": `v1,${btoa("x".repeat(32))}`,
    },
    body: JSON.stringify({ data: { kind: "purchase.created", purchase: "pord1" } }),
  });
  expect(response.status).toBe(401);
  expect(await tryton.read(MESSAGE, { key: "forged" }, ["id"])).toEqual([]);
});
