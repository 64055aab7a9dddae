import {
  Amount,
  balances,
  bytesToHex,
  Duration,
  equalBytes,
  HOUR,
  holdMoney,
  idToText,
  storeKey,
  voidHold,
  type WorkflowClient,
} from "@touchmark/client";
import { expect, onTestFinished, test } from "vitest";
import { alterResponses, card, perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";

const open = useBrowser();

async function balanceOf(client: WorkflowClient) {
  return (
    (await client.get(balances, { account: await client.me(), currency: "EUR" })) ?? { free: 0, held: 0 }
  );
}

test("N-291 a transfer lowers the balance and heads the statement, and an overdraft is explained", async () => {
  const cy = await clientOf("cy");
  const before = await balanceOf(cy);
  const page = await open("/balances", { as: "cy" });
  await page.getByRole("button", { name: "Send money" }).click();
  await page.getByLabel("Recipient").fill("carol");
  await page.getByLabel("Amount").fill("99999999");
  const send = page.getByRole("button", { name: "Continue" });
  await expect(perform(send)).rejects.toThrow("This needs 99999999.00 EUR");
  await page.locator(".action-dialog").getByRole("button", { name: "Close" }).click();
  await page.getByLabel("Amount").fill("1.07");
  await perform(send);
  await card(page, "EUR")
    .getByText(await cy.money(before.free - 107, "EUR"))
    .first()
    .waitFor();
  const newest = card(page, "Statement").getByRole("row").nth(1);
  await newest.filter({ hasText: /Transfer to carol.*−1\.07 EUR/i }).waitFor();
});

test("N-290 a node cannot hide a hold, list it twice or list another payer's", async () => {
  const [cy, alice, carol] = await Promise.all([clientOf("cy"), clientOf("alice"), clientOf("carol")]);
  const terms = { payee: await carol.me(), currency: "EUR", expiresIn: Duration.of(HOUR) };
  const holdOf = async (client: WorkflowClient, amount: number) => {
    const { hold } = await holdMoney(client, { ...terms, amount: Amount.of(amount) });
    onTestFinished(async () => void (await voidHold(await clientOf("carol"), { hold })));
    return idToText("hold", hold);
  };
  const [hidden, doubled, foreign] = [await holdOf(cy, 311), await holdOf(cy, 311), await holdOf(alice, 311)];
  const page = await open("/balances", { as: "cy" });
  const rows = card(page, "On hold").getByRole("row").filter({ hasText: "3.11 EUR" });
  await rows.nth(1).waitFor();
  expect(await page.getByText("This list is incomplete").count()).toBe(0);
  for (const replacement of [doubled, foreign]) {
    await alterResponses(page, "**/holds", (text) => text.replaceAll(hidden, replacement));
    await page.reload();
    await page.getByText("did not list the holds for another 3.11 EUR").waitFor();
    await settled(page);
    expect(await rows.count()).toBe(1);
  }
});

test("N-290 a balance that a node alters is not shown", async () => {
  const cy = await clientOf("cy");
  const key = storeKey(balances, { account: await cy.me(), currency: "EUR" });
  const page = await open("/governance", { as: "cy" });
  // The encoded balance starts with an array header and the marker of the available amount.
  const inflate = (text: string) =>
    text.replace(/("value":"93..)(.)/, (_, start, digit) => `${start}${digit === "7" ? 6 : 7}`);
  await alterResponses(page, `**/v1/proofs/${bytesToHex(key)}`, inflate);
  await page.getByRole("link", { name: "Balances" }).click();
  await page.getByRole("alert").waitFor();
  expect(await page.getByRole("region", { name: "EUR balance" }).count()).toBe(0);
});

/** Sums the payments to a participant in the ledger's events, without the index. */
async function paidTo(client: WorkflowClient): Promise<number> {
  const me = await client.me();
  let [total, from] = [0, 1];
  for (;;) {
    const { blocks, events } = await client.api.eventsProof({ from, receipt: 0 });
    if (blocks.length === 0) return total;
    from += blocks.length;
    for (const it of events) {
      const event = it.kind === "disclosed" ? it.event : undefined;
      const payments = {
        "design.royaltiesPaid": event?.["payees"],
        "kit.feePaid": [event],
        "file.accessConfirmed": [{ amount: 0, ...(event?.["fee"] as object), payee: event?.["payee"] }],
      }[event?.kind ?? ""] as readonly { payee: Uint8Array; amount: number }[] | undefined;
      for (const { payee, amount } of payments ?? []) if (equalBytes(payee, me)) total += amount;
    }
  }
}

test("N-292 a designer's earnings equal what the ledger paid, in the total, the chart and by design", async () => {
  const ada = await clientOf("ada");
  const paid = await paidTo(ada);
  expect(paid).toBeGreaterThan(0);
  const page = await open("/earnings?range=all", { as: "ada" });
  await page
    .locator(".stat", { hasText: "Total" })
    .getByText(await ada.money(paid, "EUR"))
    .waitFor();
  await card(page, "Over time").getByText("Show as a table").click();
  for (const title of ["Over time", "By design"]) {
    const cells = card(page, title).locator(".table td:last-child");
    await cells.first().waitFor();
    await settled(page);
    expect((await cells.allInnerTexts()).reduce((sum, it) => sum + Number(it.replace(/\D/g, "")), 0)).toBe(
      paid,
    );
  }
});
