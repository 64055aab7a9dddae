/** Each form, in each of its variants, produces an input that its task accepts. */

import { must } from "@touchmark/core";
import { DOMAINS, loadTasks } from "@touchmark/importer/internal/catalog";
import type { Entries } from "@touchmark/tasks";
import { createPart, setBill } from "@touchmark/tasks/parts";
import { checkCode, createCodes } from "@touchmark/tasks/units";
import { h } from "preact";
import { afterAll, expect, test, vi } from "vitest";
import { inProcessDevnet } from "../../../../test/support/devnet.ts";
import { END_TO_END_DOMAINS } from "../../../../test/support/domains/domains.ts";
import * as account from "../../src/account/account.ts";
import { ProposalPrompt } from "../../src/domains/governance/proposal-prompt.tsx";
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
    'purchase create PO-2 --from Acme --line "RIVET=1800 at 10.50" --as mia',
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
