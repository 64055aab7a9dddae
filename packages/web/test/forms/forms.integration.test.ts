/** Each form, in each of its variants, produces an input that its task accepts. */

import { searchNames } from "@touchmark/api";
import { idToText, must } from "@touchmark/core";
import { DOMAINS, loadTasks } from "@touchmark/importer/internal/catalog";
import { bills, orders, purchaseOrders, units } from "@touchmark/state";
import { type Entries, resolve, resolveUnit, resolveVersion } from "@touchmark/tasks";
import { DryRunStop } from "@touchmark/tasks/internal";
import { readUnitState } from "@touchmark/tasks/internal/units";
import { createPart, setBill } from "@touchmark/tasks/parts";
import { checkCode, createCodes } from "@touchmark/tasks/units";
import { h } from "preact";
import { afterAll, expect, test, vi } from "vitest";
import { inProcessDevnet } from "../../../../test/support/devnet.ts";
import { END_TO_END_DOMAINS } from "../../../../test/support/domains/domains.ts";
import * as account from "../../src/account/account.ts";
import { ProposalPrompt } from "../../src/domains/governance/proposal-prompt.tsx";
import { recordHref } from "../../src/records/ids.ts";
import { PassportButton } from "../../src/records/passport-link.tsx";
import { Navigation } from "../../src/shell/navigation.tsx";
import { Pages } from "../../src/shell/pages.tsx";
import * as charts from "../../src/ui/chart.tsx";
import { History } from "../../src/views/history.tsx";
import { acceptAbsentRecords, answersFor } from "./answers.ts";
import { MORE_STATES, previewOffers } from "./offers.ts";
import { prepareRecords } from "./records.ts";
import { Screen } from "./screen.ts";
import { strayFormats } from "./stray-formats.ts";
import { checkGeneratedForm, expectAccepted, FormVariants, hasGeneratedForm } from "./variants.ts";

const devnet = await inProcessDevnet("manufacturing");
afterAll(() => devnet.stop());
const { records, samples, ids, planter } = await prepareRecords(devnet);
const answers = answersFor(records, samples);

/** The chain has no parked timer to choose, so its number comes from a link. */
const LINKED: Readonly<Record<string, Entries>> = {
  "governance.proposal.create.refund-timer": { number: "1" },
};

async function openAs(name: string): Promise<Screen> {
  acceptAbsentRecords();
  return await Screen.open(await devnet.actors.as(name));
}

// The channel tasks need a channel, so test/e2e/web/channels.test.ts checks their forms.
// The import tasks have their own pages instead of generated forms.
test.each(Object.entries(DOMAINS).filter(([name]) => name !== "channels" && name !== "imports"))(
  "the generated forms of %s produce inputs that their tasks accept",
  async (_, domain) => {
    const screen = await openAs("mia");
    for (const task of await loadTasks(domain))
      if (hasGeneratedForm(task)) await checkGeneratedForm(screen, task, answers, LINKED[task.name]);
  },
);

async function openPage(name: string, pattern: string): Promise<Screen> {
  const screen = await openAs(name);
  await screen.show(
    h(Pages, {}),
    pattern.replace(/:(\w+)/, (_, key) => must(ids[key], key)),
  );
  return screen;
}

test.each<readonly [string, string]>([
  ["/publish", "ada"],
  ["/publish?remix=:vers", "ben"],
  ["/designs/:vers/order", "cy"],
  ["/rfqs/new?design=:vers", "cy"],
  ["/workshop/offers/new?design=:vers", "mia"],
  ...END_TO_END_DOMAINS.flatMap((it) => it.forms ?? []),
  ["/orders/:received", "cy"],
])("the form on %s produces inputs that its task accepts", async (pattern, name) => {
  const screen = await openPage(name, pattern);
  await new FormVariants(screen, screen.body.querySelector("form"), answers).submitAll();
});

test("the list of parts leads to a part's page, with its bill and its tasks", async () => {
  const mia = await devnet.actors.as("mia");
  const { part: version } = await createPart(mia, { number: "BRK-7" });
  await setBill(mia, { part: version, materials: ["steel=90g"] });
  const screen = await openPage("mia", "/parts?q=brk");
  const menu = h(Navigation, { isOpen: true, traits: ["maker"] });
  await screen.show(
    h("div", {}, menu, h(Pages, {})),
    screen.body.querySelector("td a")?.getAttribute("href") ?? "",
  );
  expect(screen.body.textContent).toMatch(/BRK-7.*New revision.*steel90\sg/);
  expect(screen.body.querySelector("#navigation [aria-current]")?.textContent).toBe("Parts");
});

test.each([createCodes, checkCode])(
  "the form of $name on /labels produces inputs that its task accepts",
  async (task) => {
    await checkGeneratedForm(await openAs("mia"), task, answers);
  },
);

test("the form of each kind of proposal produces inputs that its task accepts", async () => {
  const screen = await openAs("operator-0");
  await screen.show(h(ProposalPrompt, {}));
  screen.body.querySelector("button")?.click();
  await screen.settle();
  const kinds = screen.body.querySelector("select") ?? expect.unreachable();
  for (const { value } of kinds.options) {
    Object.assign(kinds, { value }).dispatchEvent(new screen.window.Event("change"));
    await screen.settle();
    expect(screen.task?.name).toBe(value);
    if (value in LINKED) continue;
    await new FormVariants(screen, screen.body.querySelector("form"), answers).submitAll({
      runsTasks: false,
    });
  }
});

/** These pages fix some fields of a task, or add their own controls. The last column is one of the buttons. */
test.each([
  ["/orders/:ordr", "mia", "Start a job"],
  ["/orders/:ordr", "ivo", "Record an inspection"],
  ["/orders/:disputed", "cy", "Propose a solution"],
  ["/orders/:disputed", "arbiter", "Rule on the dispute"],
  ["/rfqs/:rfq", "mia", "Place a bid"],
  ["/workshop", "mia", "Register a machine"],
  ["/records/:machine", "mia", "Update the machine"],
  ["/workshop/jobs", "mia", "Start a stock job"],
  ["/workshop/materials", "sue", "Register a lot"],
  ["/workshop/seals", "sealer", "Issue seals"],
  ["/units/manage", "mia", "Remanufacture"],
  ["/units/manage", "sue", "Recycle"],
  ["/maintenance/:unit", "mia", "Record service"],
  ["/warranties/licences", "ada", "Grant a licence"],
  ["/recalls", "mia", "Open a recall"],
  ["/balances", "cy", "Send money"],
  ["/files", "mia", "Store a file"],
  ["/files/:file", "mia", "Grant access"],
  ["/labels", "mia", "Assign a market"],
])("the buttons on %s for %s produce inputs that their tasks accept", async (pattern, name, expected) => {
  const screen = await openPage(name, pattern);
  for (const details of screen.body.querySelectorAll("details")) details.open = true;
  await screen.settle();
  const buttons = [...screen.body.querySelectorAll("button")].filter((it) => it.closest(".task-buttons"));
  const byText = new Map(buttons.map((it) => [it.textContent, it]));
  expect([...byText.keys()]).toContain(expected);
  const ofOrder = answersFor(records, {
    ...samples,
    ...(pattern.endsWith(":disputed") && { "Unpaid units": planter }),
  });
  for (const [text, button] of byText) {
    button.click();
    await screen.settle();
    const [dialog, outcome] = [screen.body.querySelector("dialog"), screen.outcomes.pop()];
    if (outcome !== undefined) expectAccepted(await outcome, text);
    else await new FormVariants(screen, screen.body.querySelector("dialog form"), ofOrder).submitAll();
    dialog?.dispatchEvent(new screen.window.Event("cancel"));
  }
});

/** Presses a button on a record's page. Returns the values of its form, which is absent if the button skips it. */
async function openForm(screen: Screen, id: string, title: string) {
  await screen.show(h(Pages, {}), recordHref(id));
  const buttons = () => [...screen.body.querySelectorAll("button")];
  buttons()
    .find((it) => it.textContent === "More actions")
    ?.click();
  await screen.settle();
  must(
    buttons().find((it) => it.textContent === title),
    title,
  ).click();
  await expect.poll(() => screen.body.querySelector("dialog") ?? screen.outcomes[0]).toBeDefined();
  await screen.settle();

  const form = screen.body.querySelector("dialog form");
  const inputs = [...(form?.querySelectorAll("input") ?? [])];
  return {
    form,
    values: inputs.map((it) => it.value).filter(Boolean),
    async submit(changes: Readonly<Record<string, string>> = {}) {
      for (const input of inputs.filter((it) => it.value in changes)) {
        Object.assign(input, { value: changes[input.value] }).dispatchEvent(new screen.window.Event("input"));
        await screen.settle();
      }
      form?.dispatchEvent(new screen.window.Event("submit"));
      await screen.settle();
      const outcome = await screen.outcomes.pop();
      return outcome instanceof DryRunStop
        ? outcome.ops
        : (outcome ?? form?.querySelector("[role=alert], .field-error")?.textContent);
    },
  };
}

test("a purchase order's forms start from its lines, and change only what the user changes", async () => {
  await devnet.run("part create CORD --unit m --as sue");
  await devnet.run("production lot import CORD 100m --as sue");
  await devnet.run("part share CORD --with mia --as sue");
  const line = '--line "sue/CORD=40m at 0.125 by 14d" --vat 19%';
  const purchase = `${(await devnet.json(`purchase create PO-CORD --from sue ${line} --as mia`))["purchase"]}`;
  await devnet.run("purchase confirm PO-CORD --as sue");
  await devnet.run("shipment despatch DN-9 --purchase PO-CORD --part CORD=15m --as sue");
  const { record } = await resolve(await devnet.actors.as("sue"), purchaseOrders, purchase);
  const { quantity, dueAt, price } = must(record.lines[0], "a line");
  const screen = await openAs("sue");

  const change = await openForm(screen, purchase, "Propose a change");
  expect(change.values.slice(1)).toEqual(["40", "m", "0.125", expect.stringMatching(/^\d{4}-\d\d-\d\d$/)]);
  expect(await change.submit()).toContain("nothing to change");
  expect(await change.submit({ 40: "80" })).toMatchObject([
    { change: { lines: [{ quantity: 2 * quantity, dueAt, price }] } },
  ]);
  const due = must(change.values.at(-1), "the due date");
  expect(await change.submit({ [due]: "" })).toContain('"Due" cannot be removed');

  const despatch = await openForm(screen, purchase, "Despatch goods");
  expect(despatch.values).toEqual([expect.stringContaining("CORD"), "25", "m"]);
  expect(await devnet.run("purchase close PO-CORD --dry-run --as mia")).toMatch(
    /Still due\W+25\s?m of .*CORD.*In transit\W+15\s?m/s,
  );
});

test("an order's proposal keeps the exact due date, and a bill keeps its other lines", async () => {
  const client = await devnet.actors.as("mia");
  const order = must(records["ordr"], "an order");
  const { terms } = (await resolve(client, orders, order)).record;
  for (const number of ["FRAME", "GLUE --unit kg", "STUD"])
    await devnet.run(`part create ${number} --as mia`);
  await devnet.run("part bill set FRAME STUD=0.25 --optional GLUE=1.5g..2g --material steel=90g --as mia");
  const part = (await resolveVersion(client, "FRAME")).id;
  const { lines } = must(await client.get(bills, part), "the bill");
  const screen = await openAs("mia");

  const proposal = await openForm(screen, order, "Propose a change");
  expect(await proposal.submit({ "5.00": "6" })).toMatchObject([
    { proposal: { terms: { unitPrice: 600, quantity: 4, dueAt: terms.dueAt } } },
  ]);

  const bill = await openForm(screen, idToText("vers", part), "Set the bill");
  const steel = { ...lines[2], min: 95_000, max: 95_000 };
  expect(await bill.submit({ 90: "95" })).toMatchObject([{ lines: [lines[0], lines[1], steel] }]);
});

test("the release of a batch skips its form, unless the batch has several lots in quarantine", async () => {
  await devnet.run("part create SPRING --as mia");
  const lot = `${(await devnet.json("production lot import SPRING 9 --number SP-1 --as mia"))["lot"]}`;
  await devnet.run("production lot quarantine SP-1 --as mia");
  const screen = await openAs("mia");

  const whole = await openForm(screen, lot, "Release");
  expect(whole.form).toBeNull();
  expect(await whole.submit()).toMatchObject([{ kind: "lot.release" }]);

  await devnet.run("production lot import SPRING 9 --number SP-2 --as mia");
  await devnet.run("production lot quarantine SP-2 --quantity 2 --as mia");
  await devnet.run("production lot quarantine SP-2 --as mia");
  const { items } = await (await devnet.actors.as("mia")).api.call(searchNames, { kind: "lot", q: "SP-2" });
  const split = await openForm(screen, must(items[0], "a lot").id, "Release");
  expect(split.form?.textContent).toContain("Only this lot");
});

test("the reversal of a write-off starts from the quantity that was written off", async () => {
  await devnet.run("part create DOWEL --as mia");
  const { lot } = await devnet.json("production lot import DOWEL 9 --number DO-1 --as mia");
  await devnet.run("production lot write-off DO-1 4 --as mia");

  const reversal = await openForm(await openAs("mia"), `${lot}`, "Reverse a write-off");
  expect(reversal.values).toContain("4");
});

test("a part's page warns of a batch whose material is recalled, even in quarantine", async () => {
  for (const part of ["WIRE", "PROBE"]) await devnet.run(`part create ${part} --as mia`);
  await devnet.run("production lot import WIRE 9 --number WI-1 --as mia");
  await devnet.run("production batch create PROBE 4 --number PR-1 --lot WI-1=4 --as mia");
  await devnet.run("production lot quarantine PR-1 --as mia");
  await devnet.run("service recall create --lot WI-1 --reason Drifts --as mia");
  const { id } = await resolveVersion(await devnet.actors.as("mia"), "PROBE");

  const screen = await openPage("mia", recordHref(idToText("vers", id)));
  expect(screen.body.querySelector(".notice")?.textContent).toMatch(/Recalled.*Drifts/);
});

test("a unit that a receipt reported missing is unaccounted for until it is found", async () => {
  const { job } = await devnet.json(
    "production job start Gear --stock --quantity 1 --machine mia-printer --as mia",
  );
  await devnet.run(`production job finish ${job} --prefix GONE --as mia`);
  await devnet.run("shipment despatch DN-GONE --to sue --unit GONE-1 --as mia");
  await devnet.run("shipment receive DN-GONE --missing 1=all --as sue");

  expect(await devnet.run("unit show GONE-1 --as mia")).toContain("(unaccounted for)");
  expect(await devnet.json("part usage Gear --as mia")).toMatchObject({ stock: [{ unaccounted: "1pcs" }] });
  expect(await devnet.run(`unit list --of ${job} --as mia`)).toMatch(/GONE-1.*unaccounted for/);
  const refusal = await devnet.failure("shipment despatch DN-EARLY --to sue --unit GONE-1 --as mia");
  expect(refusal).toContain("GONE-1 is unaccounted for");

  // The rows of a page share one request.
  const client = await devnet.actors.as("mia");
  const { id } = await resolveUnit(client, "GONE-1");
  const record = await client.require(units, id);
  const call = vi.spyOn(client.api, "call");
  const rows = Array.from({ length: 3 }, () => readUnitState(client, record, idToText("unit", id)));
  for (const { badge } of await Promise.all(rows)) expect(badge[0]).toBe("Unaccounted for");
  expect(call.mock.calls.map(([endpoint]) => endpoint.path)).toEqual(["/v1/serials"]);
  call.mockRestore();

  await devnet.run("unit flag GONE-1 lost --as mia");
  await devnet.run("unit unflag GONE-1 --as mia");
  expect(await devnet.run("unit show GONE-1 --as mia")).not.toMatch(/unaccounted/i);

  await devnet.run("shipment despatch DN-AGAIN --to sue --unit GONE-1 --as mia");
  await devnet.run("shipment receive DN-AGAIN --missing 1=all --as sue");
  const screen = await openPage("mia", `/records/${await devnet.labelOf("GONE-1")}`);
  expect(screen.body.textContent).toContain("Unaccounted for");
});

test("a node without the despatch says that goods in quarantine may be missing", async () => {
  await devnet.run("part create CLIP --as mia");
  const { lot } = await devnet.json("production lot import CLIP 9 --number CL-1 --as mia");
  await devnet.run("production lot import CLIP 9 --number CL-2 --as mia");
  await devnet.run("shipment despatch DN-CLIP --to sue --lot CL-1=4 --as mia");
  await devnet.run("shipment receive DN-CLIP --missing 1=all --as sue");
  await devnet.run("production lot quarantine CL-2 --as mia");
  expect(await devnet.run("production stock --batch CL-1 --as mia")).toMatch(/unaccounted for/i);

  devnet.pruneDespatches(`${lot}`);
  const screen = await openAs("mia");
  await screen.show(h(Pages, {}), `/records/${lot}`);
  expect(screen.body.textContent).toMatch(/cannot tell.*Possibly missing/s);
  expect(await devnet.run("production stock --batch CL-1 --as mia")).toContain("Possibly missing");
  expect(await devnet.run("production lot show CL-1 --as mia")).toContain("cannot tell");
  expect(await devnet.run("production lot release CL-1 --dry-run --as mia")).toContain("cannot tell");
  expect(await devnet.run("production lot release CL-2 --dry-run --as mia")).not.toContain("cannot tell");

  await devnet.run("shipment despatch DN-REST --to sue --lot CL-1=5 --as mia");
  expect(await devnet.run("production lot split CL-1 1 --dry-run --as mia")).toContain("cannot tell");
});

// The remaining tests are last, because they change the records.
test("no page offers an action that the record's state or the viewer's role rules out", async () => {
  for (const line of MORE_STATES) await devnet.run(`${line} --as mia`);
  const { job } = await devnet.json(
    "production job start Gear --stock --quantity 4 --machine mia-printer --as mia",
  );
  await devnet.run(`production job finish ${job} --prefix MORE --as mia`);
  for (const line of [
    "unit flag MORE-1 lost",
    "unit scrap MORE-2",
    "unit transfer MORE-3 --to sue",
    "shipment despatch DN-73 --to sue --unit MORE-4",
  ])
    await devnet.run(`${line} --as mia`);
  for (const name of ["mia", "sue", "cy", "ada", "certifier"]) {
    const { accepted, refused } = await previewOffers(await devnet.actors.as(name), answers);
    expect.soft(refused, name).toEqual([]);
    expect(accepted, name).not.toEqual([]);
  }
});

/** A word in one element must not run into the next. */
function textOf({ body }: Screen): string {
  const nodes = [...body.querySelectorAll("*")].flatMap((it) => [...it.childNodes]);
  return nodes.flatMap((it) => (it.nodeName === "#text" ? [it.textContent] : [])).join("\n");
}

test("pages write amounts, quantities and dates in one notation, and a history names each warning", async () => {
  await devnet.run("part create RIVET --as mia");
  const { lot } = await devnet.json("production lot import RIVET 1800 --as mia");
  const { purchase } = await devnet.json(
    'purchase create PO-RIVETS --from Acme --line "RIVET=1800 at 10.50" --as mia',
  );
  for (const reason of ["Brittle", "Rusty"]) {
    await devnet.run(`service recall create --lot ${lot} --reason ${reason} --as mia`);
  }

  const screen = await openAs("mia");
  const expected = {
    [`/purchase-orders/${purchase}`]: "18,900.00 EUR",
    [`/records/${lot}`]: "1,800\u00a0pcs",
    [`/orders/${ids["ordr"]}`]: "The order is due",
    [`/orders/${ids["disputed"]}`]: "27.39 EUR",
    [`/designs/${ids["vers"]}`]: "18\u00a0g",
    "/shipments": "5\u00a0pcs of WASHER",
    "/inbox": "EUR",
  };
  for (const [path, text] of Object.entries(expected)) {
    await screen.show(h(Pages, {}), path);
    expect.soft(textOf(screen), path).toContain(text);
    expect.soft(strayFormats(textOf(screen)), path).toEqual([]);
  }

  await screen.show(h(History, { id: `${lot}` }));
  expect(screen.body.textContent).toMatch(/Recalled: Rusty.*Recalled: Brittle/);
});

test("Earnings does not give its net amount the name of Home's gross amount", async () => {
  vi.spyOn(charts, "TimeChart").mockReturnValue(h("div", {}));
  const screen = await openPage("mia", "/home");
  expect(textOf(screen).split("\n")).toContain("Sales");

  await screen.show(h(Pages, {}), "/earnings");
  const labels = textOf(screen).split("\n");
  expect(labels).toContain("Net proceeds");
  expect(labels).not.toContain("Sales");
});

test("a buyer's link opens the passport that knows its order, and a visitor's the public one", async () => {
  const screen = await openPage("cy", "/orders/:disputed");
  const link = screen.body.querySelector(".purchase a[href*='/passport/']");
  expect(link?.getAttribute("href")).toBe(`/units/passport/${planter}`);

  vi.mocked(account.useMe).mockReturnValue(undefined);
  await screen.show(h(PassportButton, { of: planter }));
  expect(screen.body.querySelector("a")?.getAttribute("href")).toBe(`/p/${planter}`);
});
