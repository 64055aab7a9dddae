/** Mia runs Tryton. She buys pellets from Sue, moulds knobs and sells them to Max. */
import { afterAll, beforeAll, expect, onTestFailed, test, vi } from "vitest";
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
  const cost = { unit_price: 0, currency: await tryton.idOf("currency.currency", { code: "EUR" }) };
  const production = await tryton.create("production", {
    location: await location("production"),
    inputs: [["create", inputs]],
    outputs: [["create", [{ ...(await move(batch, 100, "production", "storage")), ...cost }]]],
  });
  await tryton.press("production", production, "wait", "assign_force", "run", "do");
}

async function sellKnobs(): Promise<void> {
  await devnet.run("part share KNOB --with max --as mia");
  await devnet.run('purchase create PO7 --from mia --line "mia/KNOB=60 at 0.25" --as max');
  const sale = await eventually(() => tryton.idOf("sale.sale", { reference: "PO7" }));
  expect(await tryton.read("sale.sale", {}, ["party.name", "total_amount"])).toMatchObject([
    { "party.": { name: "max" }, total_amount: { decimal: "15.00" } },
  ]);
  await tryton.press("sale.sale", sale, "quote", "confirm");
  const shipment = await tryton.idOf("stock.shipment.out", {});
  const pick = await tryton.idOf("stock.move", { "to_location.code": "OUT" });
  await tryton.call("stock.move.write", [pick], { lot: await lot("K1") });
  await tryton.press("stock.shipment.out", shipment, "assign_force", "pick", "pack", "do");
  expect(await failures()).toEqual([]);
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
  onTestFailed(() => console.error(tryton.output, mia.server.output));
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
    const items: { number: string; record: { left: string; partNumber?: string } }[] = (
      await mia.get("/v1/stock")
    ).body.items;
    const parts = items.filter((it) => it.record.partNumber !== undefined);
    expect(parts.map((it) => `${it.number} ${it.record.left}`).toSorted()).toEqual(expected);
  });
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
