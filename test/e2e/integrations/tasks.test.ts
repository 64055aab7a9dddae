/** Tasks and records over HTTP. */
import { once } from "node:events";
import { request as httpRequest } from "node:http";
import { Row } from "@touchmark/importer/internal";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { catalog, hasColumns, orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { readAddress } from "@touchmark/tasks/internal/messages";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { inProcessDevnet, scratchFile } from "../../support/devnet.ts";
import { stl } from "../../support/guides/sample-files.ts";
import { sharedTextWorkbook } from "../../support/workbook.ts";
import { eventually } from "./support/command.ts";
import { Company } from "./support/company.ts";

const devnet = await inProcessDevnet();
const max = await Company.start(devnet, "max", {
  init: "--limit 500 --may-grant buyer --people 5 --cap 100",
});
const authorization = `Bearer ${max.apiKey}`;

afterAll(async () => {
  await max.server.close();
  await devnet.stop();
});

function post(task: string, body: unknown, headers?: Record<string, string>) {
  return max.post(`/v1/tasks/${task}?wait=60`, body, headers);
}

function expectRead(path: string, expected: object) {
  return eventually(async () => {
    const { body } = await max.get(path);
    expect(body, JSON.stringify(body)).toMatchObject(expected);
    return body;
  });
}

test("the document has every task except those that need the user's computer, which are refused", async () => {
  const { body } = await max.get("/v1/openapi.json", { authorization: "" });
  for (const { name, localReason } of await loadAllTasks()) {
    const path = name.replaceAll(".", "/");
    expect(`/v1/tasks/${path}` in body.paths, name).toBe(localReason === undefined);
    if (localReason)
      expect(await post(path, {})).toMatchObject({ status: 404, body: { code: "TASK_NOT_SERVED" } });
  }
  for (const path of ["part/make", "constructor", ""])
    expect((await post(path, {})).body.code).toBe("NOT_FOUND");
  const text = JSON.stringify(body);
  expect(text.match(/.{0,40}(oneOf|anyOf| --[a-z]|`touchmark ).{0,40}/g)).toBeNull();
  const ids = text.match(/"operationId":"\w+"/g) ?? [];
  expect(new Set(ids).size).toBe(Object.keys(body.paths).length);
});

test("a supplier goes from a part to a received shipment with its own references", async () => {
  await max.task("part/create", { number: "WIRE", unit: "kg" });
  await max.task("part/create", { number: "PIN-8" });
  await max.task("part/bill/set", { part: "PIN-8", lines: [{ part: "WIRE", quantity: "2.5 g" }] });
  await max.task("part/share", { parts: ["PIN-8"], with: "mia" });
  await max.task("production/lot/import", { part: "WIRE", quantity: "20 kg", batchNumber: "W1" });
  await devnet.run('purchase create PO/7 --from max --line "max/PIN-8=500 at 0.0042" --as mia');
  const line = { partNumber: "PIN-8", quantity: "500", unit: "pcs", price: "0.0042" };
  const { record, names } = await expectRead("/v1/records/purchases/PO%2F7", { record: { lines: [line] } });
  expect(names[record.buyer]).toBe("mia");
  expect(new Date(record.placedAt).toISOString()).toBe(record.placedAt);
  await expectRead("/v1/reads/inbox", { items: [{ action: "purchase.confirm" }] });
  await max.task("purchase/confirm", await withTerms("purchase/confirm", { purchase: "PO/7" }));
  await max.task("production/batch/create", {
    part: "PIN-8",
    quantity: "500",
    batchNumber: "B200",
    serials: ["SN-001..SN-500"],
  });
  await expectRead("/v1/stock?part=WIRE", {
    items: [{ batchNumber: "W1", record: { left: "18.75", unit: "kg" } }],
  });
  await expectRead("/v1/stock?batchNumber=B200", { items: [{ batchNumber: "B200" }] });
  const labels = await fetch(`${max.server.url}/v1/labels?goods=B200&format=zpl`, {
    headers: { authorization },
  });
  expect(await labels.text()).toMatch(/\^XA[\s\S]*B200/);
  const sheets = await fetch(`${max.server.url}/v1/labels?goods=B200`, { headers: { authorization } });
  expect(await sheets.text()).toMatch(/^%PDF/);
  const lots = [{ lot: "B200", quantity: "400" }];
  const { shipment } = await max.task("shipment/despatch", { reference: "DN-1", purchase: "PO/7", lots });
  await devnet.run(`shipment receive ${shipment} --as mia`);
  await expectRead("/v1/records/shipments/DN-1", { record: { items: [{ receipt: { accepted: "400" } }] } });
  await expectRead("/v1/records/parts/PIN-8", { record: { part: { number: "PIN-8" } } });
  await expectRead("/v1/records/shipments?of=PO/7", { items: [{ record: { reference: "DN-1" } }] });
  const { items: traced } = await expectRead("/v1/trace?goods=B200", {
    customers: [{ name: "mia", quantity: "400", unit: "pcs" }],
    isComplete: true,
  });
  const ofLot = await expectRead(`/v1/trace?goods=${traced[1].id}&scope=lot`, { isComplete: false });
  expect(ofLot.customers[0]).not.toHaveProperty("quantity");
  await expectRead(`/v1/trace?goods=${traced[1].id}`, { roots: [traced[0].id] });
  await expectRead("/v1/trace?goods=B200&direction=backward", {
    items: [{ part: expect.any(String), edges: [{ kind: "consumed" }] }, { name: "W1" }],
  });
  await expectRead("/v1/trace?goods=SN-007", { items: [{}, { edges: [{ kind: "shipped" }] }, {}] });
  await expectRead("/v1/reads/production/serial/show?serial=SN-007", {
    customerName: "mia",
    deliveryNote: "DN-1",
  });
  await expectRead("/v1/reads/production/serial/list?limit=1", { items: [{ serial: "SN-401" }] });
  await expectRead("/v1/reads/part/bill/show?part=PIN-8", { items: [{ quantity: "2.5g" }] });
  const { next } = await expectRead("/v1/reads/part/list?limit=1", { items: [{ number: "PIN-8" }] });
  await expectRead(`/v1/reads/part/list?limit=1&cursor=${next}`, { items: [{ number: "WIRE" }] });
  expect(await max.get("/v1/reads/purchase/list")).toMatchObject({
    status: 404,
    body: { detail: expect.stringContaining("/v1/records") },
  });
});

test("a read has the fields of its command and the record of /v1/records, and a list filters by role", async () => {
  for (const [noun, name] of Object.entries({ purchase: "PO/7", shipment: "DN-1" })) {
    const path = `/v1/reads/${noun}/show`;
    const { body } = await max.get(`${path}?${noun}=${name}`);
    expect(Object.keys(body)).toEqual(Object.keys(await devnet.json(`${noun} show ${name} --as max`)));
    await expectRead(`/v1/records/${noun}s/${body.id}`, { record: body.record });
  }
  await expectRead("/v1/records/shipments?role=sender", { items: [{ record: { reference: "DN-1" } }] });
  const material = { record: { reference: expect.stringMatching(/^DN-[0-9A-F]{8}$/) } };
  await expectRead("/v1/records/shipments?role=receiver", { items: [material] });
});

/** Adds the digest of the terms that a dry run shows now. */
async function withTerms(task: string, input: object) {
  const { body } = await max.post(`/v1/tasks/${task}?dryRun=true`, input);
  expect(body.status, JSON.stringify(body)).toBe("dry_run");
  return { ...input, acceptTerms: body.terms };
}

test("attack: a proposal that replaces the one that the caller saw is not accepted", async () => {
  await max.task("part/create", { number: "AXLE" });
  await max.task("part/share", { parts: ["AXLE"], with: "mia" });
  const lines = [{ part: "AXLE", quantity: "1", price: "60" }];
  const order = { reference: "T1", supplier: "mia", payment: "receipt", lines };
  const { purchase } = await max.task("purchase/create", order);
  const propose = async (price: number) => {
    await devnet.run(`purchase change ${purchase} --line "line 1=1 at ${price}" --as mia`);
    return await withTerms("purchase/accept-change", { purchase });
  };
  const seen = await propose(65);
  await propose(300);
  expect((await post("purchase/accept-change", seen)).body.code).toBe("TERMS_CHANGED");
  expect((await post("purchase/accept-change", { purchase })).body.code).toBe("TERMS_REQUIRED");
  expect((await post("purchase/accept-change", await propose(4_750))).body.status).toBe("awaiting_approval");
  await max.task("purchase/accept-change", await propose(65));
  expect(Number((await max.get(`/v1/records/purchases/${purchase}`)).body.record.lines[0].price)).toBe(65);

  const net = { ...order, reference: "T2", vat: "19%", lines: [{ ...lines[0], price: "8.40" }] };
  const created = await max.task("purchase/create", net);
  await expectRead(`/v1/records/purchases/${created.purchase}`, {
    record: { lines: [{ netPrice: "8.4", vatBps: 1_900, price: "9.996" }] },
  });
});

test("attack: with --yes, a lot is not bought at another price than that of the dry run", async () => {
  const { lot } = await devnet.json("production lot create ABS 25kg --as sue");
  const offer = async (price: number) => {
    await devnet.run(`shipment despatch ABS-${price} --lot ${lot}=1kg --to mia --price ${price} --as sue`);
    return (await devnet.json(`shipment receive ABS-${price} --yes --dry-run --as mia`))["terms"];
  };
  const [seen, current] = [await offer(1), await offer(90)];
  const accept = "shipment receive ABS-90 --yes --as mia";
  expect(await devnet.failure(accept)).toContain("TERMS_REQUIRED");
  expect(await devnet.failure(`${accept} --accept-terms ${seen}`)).toContain("TERMS_CHANGED");
  await devnet.run(`${accept} --accept-terms ${current}`);
});

test("a design is found in the catalogue and ordered", async () => {
  await devnet.run(
    `design create ${scratchFile("knob.stl", stl("knob"))} --title Knob --policy open --price 2.50 --as ada`,
  );
  const { items } = await expectRead("/v1/catalogue?q=knob", { items: [{ title: "Knob", price: "2.50" }] });
  await expectRead("/v1/catalogue?tags=red,large", { items: [] });
  const { order } = await max.task("order/create", {
    version: items[0].version,
    maker: "mia",
    unitPrice: "9.00",
  });
  await expectRead(`/v1/records/orders/${order}`, { record: { status: "PLACED" } });

  await devnet.run("trade card set --town Munich --country DE --shipping DE=4.90:2d --tax 0% --as mia");
  await expectRead("/v1/records/rate-cards", { items: [{}] });
  const address = { name: "Max", street: "Torstr. 1", town: "Berlin", country: "DE" };
  const bought = await max.task(
    "order/buy",
    await withTerms("order/buy", { version: items[0].version, ...address }),
  );
  const mia = await devnet.actors.as("mia");
  const { id } = await eventually(() => resolve(mia, orders, bought.order));
  expect(await readAddress(mia, id)).toMatchObject({ status: "withheld", town: "Berlin" });
  const path = `/v1/reads/order/address?order=${bought.order}`;
  const courier = await max.server.apiKey("courier", "messages:read");
  expect((await max.get(path, courier)).body).toMatchObject({ status: "COMPLETE", ...address });
  const sales = await max.server.apiKey("sales", "tasks:read", "trade:read", "shop:read");
  expect((await max.get(path, sales)).body.code).toBe("SCOPE_MISSING");
});

test("the server reads its own hidden prices, and the other party's once that releases the key", async () => {
  await max.task("part/create", { number: "CAP" });
  await max.task("part/share", { parts: ["CAP"], with: "mia" });
  const lines = [{ part: "CAP", quantity: "5", price: "0.25" }];
  const priced = { record: { lines: [{ price: "0.25", received: "0" }] }, lockedFiles: [] };
  await max.task("purchase/create", { reference: "H1", supplier: "mia", lines, hidesPrices: true });
  await expectRead("/v1/records/purchases/H1", priced);
  await devnet.run('purchase create H2 --from max --line "max/CAP=5 at 0.25" --hide-prices --as mia');
  const { lockedFiles } = await expectRead("/v1/records/purchases/H2", { lockedFiles: [expect.any(String)] });
  const [file] = lockedFiles;
  expect((await post("file/download", { file })).body).toMatchObject({ code: "KEY_PENDING" });
  const { items } = await expectRead("/v1/records/requests", { items: [{ record: { file } }] });
  await devnet.run(`file release ${items[0].id} --as mia`);
  await expectRead("/v1/records/purchases/H2", priced);
});

test("attack: a key with a limit shares its own upload, but cannot grant or download a stored file", async () => {
  const key = await max.server.run("key create limited --scope tasks:write --limit 1");
  const send = async (task: string, body: object) =>
    (await post(task, body, { authorization: `Bearer ${key}` })).body;
  const { file } = await max.task("file/create", { file: { name: "drawing.txt", text: "Confidential" } });
  expect((await send("file/grant", { file, readers: ["mia"] })).code).toBe("COST_UNKNOWN");
  expect((await send("file/download", { file })).code).toBe("COST_UNKNOWN");
  const upload = { file: { name: "report.txt", text: "Passed" }, readers: ["mia"] };
  expect((await send("file/create", upload)).status).toBe("succeeded");
});

/** Approves each step that waits. Returns the result, and what the approver saw. */
async function withApprovals(task: string, input: object) {
  const seen = new Map<string, string>();
  let { body } = await post(task, input);
  while (body.status === "awaiting_approval" || body.status === "running") {
    if (body.approval !== undefined && !seen.has(body.approval)) {
      const { code, out, err } = await devnet.attempt(
        `participant approval approve ${body.approval} --yes --as max`,
      );
      expect(code, err).toBe(0);
      seen.set(body.approval, out + err);
    }
    ({ body } = await max.get(`${body.url}?wait=1`));
  }
  expect(body.status, JSON.stringify(body)).toBe("succeeded");
  return { ...body.result, seen: [...seen.values()] };
}

test("a design is published after an approver has seen its authors, and the company can open its file", async () => {
  await devnet.run("participant grant-role max designer --as registrar");
  const file = { name: "lever.stl", text: stl("lever") };
  const { version, seen } = await withApprovals("design/create", { file, title: "Lever", price: "2" });
  expect(seen).toHaveLength(2);
  expect(seen[0]).toMatch(/Authors +payee max; rate 100%/);
  await expectRead("/v1/catalogue?q=lever", { items: [{ version }] });
  await devnet.run(`file download ${version} --out ${scratchFile("lever", "")}.stl --as max`);
});

test("a machine is registered with a key that the approver sees and the server never has", async () => {
  const text = await devnet.run("production machine request SLS-9 max --insecure-plain-keys --json");
  const input = { serial: "SLS-9", model: "P400" };
  expect((await post("production/machine/create", input)).body.detail).toContain("keyRequest");
  const { machine, seen } = await withApprovals("production/machine/create", {
    ...input,
    keyRequest: { name: "machine.json", text },
  });
  const { key } = JSON.parse(text);
  expect(seen).toEqual([expect.stringContaining(key)]);
  await expectRead(`/v1/records/machines/${machine}`, { record: { key } });
});

test("every kind of record can be listed", async () => {
  for (const { path } of catalog.entities.filter(hasColumns))
    await expectRead(`/v1/records/${path}?limit=2`, { items: expect.any(Array) });
});

test("lists filter by date and status, over HTTP and in the CLI", async () => {
  const { id, record } = (await max.get("/v1/records/purchases/H1")).body;
  const { placedAt: time, status, buyer } = record;
  for (const more of ["", "&role=buyer", `&of=${buyer}`])
    await expectRead(`/v1/records/purchases?since=${time}&until=${time}&status=${status}${more}`, {
      items: [{ id }],
    });
  expect(await devnet.json(`purchase list --since ${time} --until ${time} --as max`)).toMatchObject({ id });
  await expectRead("/v1/records/participants?status=SUSPENDED", { items: [] });
  for (const path of ["stock", "reads/production/stock", "reads/part/list", "records/lots"]) {
    const { items } = (await max.get(`/v1/${path}`)).body;
    expect((await max.get(`/v1/${path}?since=2001-01-01`)).body.items, path).toHaveLength(items.length);
    await expectRead(`/v1/${path}?until=2001-01-01`, { items: [] });
    expect((await max.get(`/v1/${path}?since=1.2.2027`)).body.field, path).toBe("since");
  }
});

test("a problem names the field", async () => {
  await max.task("part/create", { number: "NUT" });
  const good = { part: "NUT", quantity: "1" };
  for (const [change, status, field] of [
    [{ reference: undefined }, 400, "reference"],
    [{ supplier: "nobody (member)" }, 404, "supplier"],
    [{ lines: [good, { ...good, part: "BOLT" }] }, 404, "lines[1].part"],
    [{ lines: [good, { ...good, quantity: "2 kg" }] }, 400, "lines[1].quantity"],
    [{ lines: [{ ...good, due: "2020-01-01" }] }, 400, "lines[0].due"],
    [{ lines: [{ ...good, price: "1 USD" }] }, 400, "lines[0].price"],
  ] as const) {
    const order = { reference: "P", supplier: "sue", lines: [good], ...change };
    expect(await post("purchase/create", order)).toMatchObject({ status, body: { field } });
  }
  expect((await max.get("/v1/records/purchases?status=OPN")).body.field).toBe("status");
  expect((await max.get("/v1/records/purchases?status=COMPLETED")).status).toBe(200);
  const part = { number: "A" };
  expect((await post("part/create", part, { "idempotency-key": "" })).body.field).toBe("Idempotency-Key");
  expect((await max.post("/v1/tasks/part/create?dry_run=true", part)).body.field).toBe("dry_run");
});

test("a dry run pays nothing, and a repeated payment is made once", async () => {
  const free = async () => Number((await max.get("/v1/balances")).body.items[0].balance.free);
  const [before, payment, key] = [await free(), { to: "sue", amount: "2.50" }, { "idempotency-key": "once" }];
  const dry = await max.post("/v1/tasks/pay/transfer?dryRun=true", payment, key);
  expect(dry.body.status).toBe("dry_run");
  const refused = await max.post("/v1/tasks/pay/transfer?dryRun=true", { ...payment, amount: "99999999" });
  expect(refused).toMatchObject({ status: 422, body: { code: "INSUFFICIENT_FUNDS" } });
  expect((await max.post("/v1/tasks/part/create?dryRun=true", { number: "D" })).body.isChecked).toBe(true);
  const started = await max.post("/v1/tasks/pay/transfer?wait=0", payment, key);
  expect(started.status).toBe(202);
  const done = await expectRead(`${started.headers.get("location")}`, { status: "succeeded" });
  expect((await post("pay/transfer", payment, key)).body).toEqual(done);
  expect((await post("pay/transfer", { ...payment, to: "mia" }, key)).status).toBe(422);
  expect(await free()).toBeCloseTo(before - 2.5);
  await expectRead("/v1/movements?limit=1", { items: [{ amount: "-2.50" }] });
  const large = await post("pay/transfer", { ...payment, amount: "600" });
  expect(large).toMatchObject({ status: 202, body: { status: "awaiting_approval" } });
  const polled = max.get(`${large.body.url}?wait=60`);
  await devnet.run(`participant approval approve ${large.body.approval} --as max`);
  expect((await polled).body.status).toBe("succeeded");
  const { at } = (await max.get("/v1/movements")).body.items[1];
  await expectRead(`/v1/movements?since=${at}&until=${at}`, { items: [{ amount: "-2.50" }] });
});

test("a file is uploaded, stored and downloaded, and other keys stay within their scopes", async () => {
  const { body: upload } = await max.post("/v1/uploads?name=note.json", "secret");
  const { file } = await max.task("file/create", { file: { upload: upload.id } });
  const { download } = await max.task("file/download", { file });
  expect((await max.get(download.url)).text).toBe(JSON.stringify("secret"));
  const other = await max.server.apiKey("cad", "imports:write", "parts:read");
  expect((await max.get(download.url, other)).status).toBe(404);
  expect((await post("import/parts", { file: { upload: upload.id } }, other)).body.field).toBe("file");
  expect((await max.get("/v1/reads/part/list", other)).status).toBe(200);
  for (const path of ["balances", "reads/inbox", "records/purchases", "labels?goods=B200"])
    expect((await max.get(`/v1/${path}`, other)).body.code).toBe("SCOPE_MISSING");
  expect((await post("part/create", { number: "B" }, other)).body.code).toBe("SCOPE_MISSING");
  await max.task("import/parts", {
    file: { name: "parts.csv", text: "number,Wording,unit\nZ1,Washer,pcs\n" },
    columns: [{ field: "name", column: "Wording" }],
  });
  await expectRead("/v1/records/parts/Z1", { record: { part: { name: "Washer" } } });
});

/** The server runs in this process, so an import then fails if the server's thread checks any row. */
function forbidRowChecks(): void {
  const spy = vi.spyOn(Row.prototype, "raw").mockImplementation(() => {
    throw new Error("the server's thread checked a row");
  });
  onTestFinished(() => spy.mockRestore());
}

async function uploaded(name: string, body: Uint8Array | string) {
  const headers = { authorization, "content-type": "application/octet-stream" };
  const response = await fetch(`${max.server.url}/v1/uploads?name=${name}`, {
    method: "POST",
    headers,
    body: Buffer.from(body),
  });
  return { upload: JSON.parse(await response.text()).id };
}

test("a workbook of 2 kB that lists 30 million substitutes gets a reason for each row, and the server goes on", async () => {
  forbidRowChecks();
  const substitutes = "a|".repeat(500_000);
  const lines = Array.from({ length: 60 }, (_, at) => ["BIKE", `C-${at}`, "1", "pcs", substitutes]);
  const bytes = sharedTextWorkbook([["Part", "Component", "Quantity", "Unit", "Substitutes"], ...lines]);
  const file = await uploaded("bill.xlsx", bytes);

  const dryRun = await max.post("/v1/tasks/import/bills?dryRun=true", { file, skipInvalid: true });
  const reason = "a line has at most 16 substitutes";
  expect(dryRun.body).toMatchObject({ result: { skipped: lines.map(() => ({ reason })) } });

  const journalled = await post("import/bills", { file });
  expect(journalled.body).toMatchObject({ status: 400, detail: expect.stringContaining(reason) });
  expect((await fetch(`${max.server.publicUrl}/health`)).status).toBe(200);
});

const TABLE_ROWS_MAX = 60_000;
const TABLE_CELLS_MAX = 1_000_000;

/** A table at both limits. Columns that the import does not use fill each row. */
function largestTable(header: string, lineOf: (at: number) => string): string {
  const padding = Math.floor(TABLE_CELLS_MAX / TABLE_ROWS_MAX) - header.split(",").length;
  const names = Array.from({ length: padding }, (_, at) => `Remark ${at}`);
  const lines = Array.from({ length: TABLE_ROWS_MAX - 1 }, (_, at) => lineOf(at) + ",-".repeat(padding));
  return [[header, ...names].join(), ...lines].join("\n");
}

const SUBSTITUTES = Array.from({ length: 16 }, (_, at) => `S${at}`).join("|");

// The rows share their parts where they can, because further lookups would only add work for the node.
test.each<[string, string, (at: number) => string]>([
  ["parts", "number,name,unit", (at) => `P${at % 250},Part ${at},pcs`],
  ["supplier-parts", "part,supplier,supplierPart", (at) => `Z1,Supplier ${at % 250},N${at}`],
  [
    "bills",
    "part,component,quantity,unit,substitutes",
    (at) => `A${at % 240},C${Math.floor(at / 240)},1,pcs,${SUBSTITUTES}`,
  ],
  ["substitutes", "part,component,substitute", (at) => `Z1,C${at % 250},S${at % 16}`],
  ["stock", "part,batch,reference,quantity,unit", (at) => `Z1,B${at},R${at % 250},1,pcs`],
  ["serials", "part,serial", (at) => `Z1,N${at % 250}`],
  [
    "purchase-orders",
    "reference,supplier,part,quantity,unit,price,currency",
    (at) => `O${at % 600},Acme,Z1,1,pcs,2,EUR`,
  ],
])("the largest file of %s is checked to its last row outside the server", async (kind, header, lineOf) => {
  await max.task("import/parts", { file: { name: "parts.csv", text: "number,unit\nZ1,pcs\n" } });
  forbidRowChecks();
  const file = await uploaded("largest.csv", largestTable(header, lineOf));

  const { body } = await max.post(`/v1/tasks/import/${kind}?dryRun=true`, { file, skipInvalid: true });
  expect(body.status, body.detail).toBe("dry_run");
  const { imported, skipped } = body.result;
  expect(imported + skipped.length).toBe(TABLE_ROWS_MAX - 1);
});

test("an import that exceeds a limit fails with the reason, and the journal does not repeat it", async () => {
  forbidRowChecks();
  const tooLong = { name: "a.csv", text: "a\n".repeat(TABLE_ROWS_MAX + 1) };
  const tooWide = await uploaded("a.csv", `a${",".repeat(999)}\n`.repeat(1_001));
  // The reason for each skipped row quotes the default.
  const expanding = {
    file: { name: "a.csv", text: `part,component,substitute\n${"Z1,Z1,Z2\n".repeat(35_000)}` },
    mapping: {
      name: "a.yaml",
      text: `substitutes: { fields: { substituteRevision: { default: ${"S".repeat(2_000)} } } }`,
    },
    skipInvalid: true,
  };
  const logged = max.server.output;

  for (const [input, problem] of [
    [{ file: tooLong }, "more than 60000 rows"],
    [{ file: tooWide }, "1000000 cells"],
    [expanding, "expands to more than"],
  ] as const) {
    const headers = { "idempotency-key": problem };
    const { body } = await eventually(async () => {
      const response = await post("import/substitutes", input, headers);
      expect(response.body.status).not.toBe("running");
      return response;
    });
    expect(body).toMatchObject({ code: "TOO_COMPLEX", detail: expect.stringContaining(problem) });
  }
  expect(max.server.output.slice(logged.length)).not.toContain("Retrying");
});

test("the worker of an import signs, encrypts and uploads through the journal, and a repeat changes nothing", async () => {
  forbidRowChecks();
  // These numbers follow no pattern, so the import stores them in a file.
  const text = "part,serial,unit,supplier\nPUMP,P-1,pcs,Acme\nPUMP,XK9,pcs,Acme\n";
  const input = { file: { name: "serials.csv", text } };
  const { body } = await post("import/serials", input);
  expect(body, JSON.stringify(body)).toMatchObject({ status: "succeeded", result: { imported: 2 } });
  expect(body.transactions.length).toBeGreaterThan(1);
  expect(await max.task("import/serials", input)).toMatchObject({ imported: 0, unchanged: 2 });
});

test("one API key cannot fill the server's memory with unfinished uploads", async () => {
  const [path, key] = ["/v1/uploads?name=a", await max.server.apiKey("greedy", "parts:write")];
  const options = { method: "POST", headers: { ...key, "content-type": "text/plain" } };
  const open = Array.from({ length: 9 }, () =>
    httpRequest(max.server.url + path, options).on("error", () => undefined),
  );
  for (const it of open) it.write("a");
  const [refusal] = await Promise.any(open.map((it) => once(it, "response")));
  expect(refusal.statusCode).toBe(429);
  expect((await max.post(path, "a")).status).toBe(200);
  for (const it of open) it.destroy();
  await eventually(async () => expect((await max.post(path, "a", key)).status).toBe(200));
});

test("a change of staff is returned unsigned, and the company's key signs it in the CLI", async () => {
  const { body } = await post("participant/staff/invite", { member: "cy", roles: ["viewer"] });
  expect(body, JSON.stringify(body)).toMatchObject({
    status: "requires_signature",
    transactions: [],
    isChecked: true,
  });
  const file = scratchFile("request.json", JSON.stringify(body.unsigned.operations));
  const { transaction = "" } = await devnet.json(`chain tx sign ${file} --as max`);
  const signed = scratchFile("signed.txt", transaction);
  expect(await devnet.run(`chain tx decode ${signed}`)).toContain("delegation.invite");
  await devnet.run(`chain tx send ${signed}`);
  await devnet.run("participant staff accept max --as cy");
  // The server is an administrator too, and that role can send this operation.
  const removal = await post("participant/staff/remove", { member: "cy" });
  expect(removal.body).toMatchObject({ status: "requires_signature", transactions: [] });
});

test("subcontracted goods are received as another part and batch", async () => {
  for (const number of ["TAP", "TAP-P"]) await max.task("part/create", { number });
  await max.task("production/lot/import", { part: "TAP", quantity: "25", batchNumber: "T-1" });
  await devnet.run("shipment despatch ZN-1 --to Galvano --subcontract Plating --part TAP=8 --as max");
  await max.task("shipment/receive", { shipment: "ZN-1", newPart: "TAP-P", newBatch: "T-1-P" });
  await expectRead("/v1/stock?part=TAP-P", { items: [{ batchNumber: "T-1-P", record: { left: "8" } }] });
});
