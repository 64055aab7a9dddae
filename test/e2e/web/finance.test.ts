import { op } from "@touchmark/client";
import { groupDigits } from "@touchmark/client/text";
import { Amount, bytesToHex, Duration, HOUR, idToText } from "@touchmark/core";
import { balances, storeKey } from "@touchmark/state";
import { cancelHold, createHold } from "@touchmark/tasks/payments";
import { parse } from "csv-parse/sync";
import { expect, onTestFinished, test } from "vitest";
import { alterResponses, expectVisible, goTo, settled, visit } from "./support/browser.ts";
import { button, card, press, savedText, submitForm } from "./support/controls.ts";
import { balanceOf, clientOf, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

test("an overdraft is explained, a transfer heads the statement, and the statement's CSV adds up to the balance", async () => {
  const ivo = await clientOf("ivo");
  // A statement of fewer than five rows has no download.
  const cent = op("pay.transfer", { to: actors.account("bob"), currency: "EUR", amount: Amount.of(1) });
  for (let count = 0; count < 3; count++) await ivo.submit("pay", crypto.randomUUID(), () => cent);
  const { free, held } = await balanceOf(ivo);
  const page = await visit("/balances", "ivo");
  const overdraft = submitForm(page, "Send money", { Recipient: "carol", Amount: "99999999" });
  await expect(overdraft).rejects.toThrow("This needs 99,999,999.00 EUR");
  await button(page.locator(".action-dialog"), "Close").click();
  await page.getByLabel("Amount").fill("1.07");
  await press(page, "Continue");
  expect((await balanceOf(ivo)).free).toBe(free - 107);
  await card(page, "EUR")
    .getByText(groupDigits(await ivo.money(free - 107, "EUR")))
    .first()
    .waitFor();
  const newest = card(page, "Statement").getByRole("row").nth(1);
  await newest.filter({ hasText: /Transfer to carol.*−1\.07 EUR/i }).waitFor();

  const csv = await savedText(button(page, "Download CSV").last());
  const rows = parse<Record<string, string>>(csv, { bom: true, columns: true });
  expect(rows.reduce((sum, it) => sum + Number(it["Amount"]?.replace(".", "")), 0)).toBe(free + held - 107);
});

test("a payer sets money aside, its releaser pays a part, and its payee returns the rest", async () => {
  const [ivo, ben] = [await clientOf("ivo"), await clientOf("ben")];
  const [payer, payee] = [await balanceOf(ivo), await balanceOf(ben)];
  const page = await visit("/balances", "ivo");
  await submitForm(page, "Set money aside", { Payee: "ben", Amount: "4.13" });
  await submitForm(card(page, "On hold").getByRole("row").filter({ hasText: "4.13 EUR" }), "Release", {
    Amount: "1",
  });
  await goTo(page, "/balances", "ben");
  const rest = card(page, "Set aside by others").getByRole("row").filter({ hasText: "3.13 EUR" });
  await press(rest, "Return to the payer");
  expect(await balanceOf(ivo)).toMatchObject({ free: payer.free - 100, held: payer.held });
  expect((await balanceOf(ben)).free).toBe(payee.free + 100);
});

test("a node cannot hide a hold, list it twice, list another payer's or alter the balance", async () => {
  const terms = { payee: actors.account("carol"), currency: "EUR", expires: Duration.of(HOUR) };
  const holdOf = async (name: string) => {
    const { hold } = await createHold(await clientOf(name), { ...terms, amount: Amount.of(311) });
    onTestFinished(async () => void (await cancelHold(await clientOf("carol"), { hold })));
    return idToText("hold", hold);
  };
  const [hidden, doubled, foreign] = [await holdOf("sue"), await holdOf("sue"), await holdOf("alice")];
  const page = await visit("/balances", "sue");
  const rows = card(page, "On hold").getByRole("row").filter({ hasText: "3.11 EUR" });
  await rows.nth(1).waitFor();
  expect(await page.getByText("This list is incomplete").count()).toBe(0);
  for (const replacement of [doubled, foreign]) {
    await alterResponses(page, "**/holds", (text) => text.replaceAll(hidden, replacement));
    await goTo(page, "/balances", "sue");
    await page.getByText("did not list the holds for another 3.11 EUR").waitFor();
    await settled(page);
    expect(await rows.count()).toBe(1);
  }

  const key = storeKey(balances, { account: actors.account("sue"), currency: "EUR" });
  // The encoded balance starts with an array header and the marker of the available amount.
  const inflate = (text: string) =>
    text.replace(/("value":"94..)(.)/, (_, start, digit) => `${start}${digit === "7" ? 6 : 7}`);
  await alterResponses(page, `**/v1/proofs/${bytesToHex(key)}`, inflate);
  await goTo(page, "/balances", "sue");
  await page.getByRole("alert").waitFor();
  expect(await page.getByRole("region", { name: "EUR balance" }).count()).toBe(0);
});

test("a designer's earnings show the royalty that the demo paid", async () => {
  const page = await visit("/earnings?range=all", "ben");
  await expectVisible(card(page, "By design").getByRole("row", { name: /Long cabinet hinge.*6\.99 EUR/ }));
});
