/** Every user interface of a factory network, before and after a vote enables the shop. */
import { expect, onTestFinished, test } from "vitest";
import { scratchFile, storyHome, TestDevnet } from "../../support/devnet.ts";
import { Company } from "../integrations/support/company.ts";
import { checkLayout } from "./support/accessibility.ts";
import { goTo, openBrowser } from "./support/browser.ts";

const DISABLED = /the domain shop is not enabled on this network/i;

test("a factory network offers the shop only after a vote, which needs no restart", async () => {
  const devnet = new TestDevnet(await storyHome(1, "factory"));
  onTestFinished(() => devnet.stop());
  await devnet.startForBrowser();
  const max = await Company.start(devnet, "max");
  onTestFinished(() => max.server.close());
  const fromNode = async (path: string) => await (await fetch(`${devnet.url}/v1/${path}`)).text();
  const fromServer = async (path: string) => JSON.stringify((await max.get(`/v1/${path}`)).body);
  const cli = (line: string) => () => devnet.run(line);
  // Each text, with its words for the shop and for the domains that stay disabled.
  const texts = [
    [cli("--help --all"), ["rate cards"], ["advances"]],
    [
      cli("config completion bash"),
      ['" order buy"', '" chain op order buy"'],
      ["--core-deposit", "grant-remanufacture"],
    ],
    [cli("chain op --help"), ["rateCard"], ["  advance "]],
    [cli("chain op list"), ["order.buy"], ["advance.fund"]],
    [cli("governance parameter list --as mia"), ["fileCheckTerm"], ["coreReviewTerm"]],
    [
      () => fromNode("openapi.json"),
      ["/v1/rate-cards", '"RateCard"', '"order.buy"', '"shop.make"'],
      ['"advance.fund"'],
    ],
    [
      () => fromServer("openapi.json"),
      ["/v1/tasks/order/buy", "/records/rate-cards", "/v1/reads/order/review/"],
      ['"coreTerm"'],
    ],
  ] as const;
  const expectShop = async (isOffered: boolean) => {
    for (const [read, shop, others] of texts) {
      const text = await read();
      expect([...shop, ...others].filter((it) => text.includes(it))).toEqual(isOffered ? shop : []);
    }
  };

  await expectShop(false);
  for (const line of ["order mark-made missing", "chain op rateCard withdraw"])
    expect(await devnet.failure(`${line} --as mia`)).toMatch(/^DOMAIN_DISABLED.*enable-domain shop/s);
  expect(await fromNode("rate-cards")).toMatch(DISABLED);
  expect(await fromServer("records/rate-cards")).toMatch(DISABLED);

  const page = await openBrowser(devnet.url, "/", "mia");
  await page.waitForURL("**/home");
  const file = scratchFile("spacer.step", "spacer");
  await devnet.run(`design create ${file} --title Spacer --price 1 --policy open --as ada`);
  await goTo(page, "/upload");
  const menu = page.getByRole("navigation", { name: "Main" });
  await page.getByText(DISABLED).waitFor();
  await menu.getByRole("link", { name: "Home" }).click();
  const day = page.getByRole("navigation", { name: "Daily tasks" }).getByRole("link");
  await expect
    .poll(() => day.allInnerTexts())
    .toEqual(["Import", "Buy", "Receive", "Make", "Despatch", "Correct", "Recall", "More tasks"]);
  await checkLayout(page, "factory home");
  expect(await menu.getByText(/^(?:Catalogue|Requests for quotes|Earnings|Orders)$/).count()).toBe(0);
  await day.getByText("Correct").click();
  await page.getByRole("link", { name: "Count the stock" }).waitFor();
  await menu.getByRole("link", { name: "Tasks" }).click();
  await page.getByRole("link", { name: "Recall affected goods" }).waitFor();
  expect(await page.locator("main .items a").count()).toBeLessThanOrEqual(25);
  await checkLayout(page, "factory tasks");
  await page.getByLabel("Search tasks").fill("publish");
  await page.getByRole("link", { name: "Publish the offer" }).waitFor();
  expect(await page.getByRole("link", { name: "Publish your prices" }).count()).toBe(0);
  await page.getByLabel("Search tasks").fill("BOM");
  await page.getByRole("link", { name: "Set the bill" }).waitFor();
  await checkLayout(page, "factory task search");

  // The longer numbers fill a page of the search, and sort before the exact one.
  const numbers = [...Array.from({ length: 45 }, (_, at) => `A-PIN-${at}`), "PIN"];
  const parts = scratchFile("parts.csv", ["number", ...numbers].join("\n"));
  await devnet.run(`import parts ${parts} --default unit=pcs --as mia`);
  await page.keyboard.press("Control+k");
  await page.getByLabel("Tasks, records and pages").fill("pin");
  await page.getByRole("option", { name: /^pin Part/i, selected: true }).waitFor();
  await checkLayout(page, "factory search");
  await page.keyboard.press("Escape");

  await goTo(page, "/");
  await menu.getByRole("link", { name: "Parts" }).waitFor();
  await page.getByRole("link", { name: "Spacer" }).waitFor();
  expect(await page.getByText(/Upload for a price|Rate card|Price on request/).count()).toBe(0);
  await page.getByRole("link", { name: "Spacer" }).click();
  await page.getByRole("link", { name: "Custom order" }).waitFor();

  await devnet.run("governance proposal create enable-domain shop --as operator-0");
  // "More pages" is open, because it has the current page.
  await menu.getByRole("link", { name: "Rate card" }).waitFor();
  await devnet.run("order create Spacer --maker mia --price 5 --as cy");
  await menu.getByRole("link", { name: "Rate card" }).click();
  await menu.getByRole("link", { name: "Earnings" }).waitFor();
  await menu.getByRole("link", { name: "Shop", exact: true }).click();
  await page.getByRole("list", { name: "Designs" }).getByText("Price on request").waitFor();
  await devnet.run("order review list mia --as mia");
  await expectShop(true);
});
