import { Actors, equipMaker, existingDevnet, makeStock, publishProduct } from "@touchmark/cli";
import { Amount, acceptOrder, finishJob, idToText, openAndStartJob, placeOrder } from "@touchmark/client";
import { must } from "@touchmark/core";
import { expect, inject, test } from "vitest";
import { perform, useBrowser } from "./support/browser.ts";

const open = useBrowser();

test("N-369 a maker requests quotes for a part and installs it, and the passport then shows a complete unit", async () => {
  const actors = new Actors(existingDevnet(inject("devnet").home), new AbortController().signal);
  const [mia, { machine, lot }] = [await actors.as("mia"), await equipMaker(actors, "mia")];
  const part = await publishProduct(actors, { title: "Castor" });
  const { version } = await publishProduct(actors, {
    title: "Dolly",
    parts: [{ version: part.version, qty: 2 }],
  });
  const deal = {
    version,
    maker: actors.account("mia"),
    qty: 1,
    currency: "EUR",
    unitPrice: Amount.of(2_000),
  };
  const { order } = await placeOrder(await actors.as("cy"), deal);
  await acceptOrder(mia, { order });
  const machineKeys = () => actors.signer("mia-printer");
  const { job } = await openAndStartJob(mia, {
    purpose: { kind: "order", order },
    machine,
    lots: [lot],
    machineKeys,
  });
  const { unit } = must((await finishJob(mia, { job, machineKeys })).units[0], "a unit");
  const passport = await open(`/p/${idToText("unit", unit)}`);
  await passport.getByText("The parts do not match the bill of materials").waitFor();

  const page = await open("/assemblies", { as: "mia" });
  await page.getByRole("link", { name: "Request quotes for 2" }).click();
  await page.getByLabel("Highest price per unit").fill("4.00");
  await perform(page.getByRole("button", { name: "Review the request" }));
  await makeStock(actors, part, { qty: 2 });
  await page.goto(`/orders/${idToText("ordr", order)}`);
  await page.getByRole("link", { name: "2 × Castor" }).waitFor();
  await perform(page.getByRole("button", { name: "Install the parts" }));
  await page.getByRole("button", { name: "Ship the order" }).waitFor();
  await passport.reload();
  await passport.getByText("The parts match the bill of materials").waitFor();

  await page.goto(`/designs/${idToText("vers", part.version)}`);
  expect(await page.getByRole("link", { name: "Dolly" }).getAttribute("href")).toContain(
    idToText("vers", version),
  );
});
