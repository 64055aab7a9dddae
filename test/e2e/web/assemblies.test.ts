import { idToText } from "@touchmark/core";
import { makeStock, publishProduct } from "@touchmark/devnet";
import { test } from "vitest";
import { expectVisible, openTab, visit } from "./support/browser.ts";
import { button, press } from "./support/controls.ts";
import { acceptedOrder, newDesign, produce, uniqueName, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

test("a maker installs the parts of an order, and the passport then shows a complete unit", async () => {
  const part = await publishProduct(actors, { title: uniqueName("Castor") });
  const { order, path } = await acceptedOrder(
    await newDesign({ parts: [{ version: part.version, quantity: 2 }] }),
  );
  const unit = await produce(order);
  await makeStock(actors, part, { quantity: 2, maker: "max" });
  const page = await visit("/assemblies", "max");
  await page.getByRole("listitem").filter({ hasText: "0 of 2" }).locator(`a[href="${path}"]`).click();
  await press(page, "Install the parts");
  await button(page, "Ship the order").waitFor();
  const passport = await openTab(`/p/${idToText("unit", unit)}`);
  await expectVisible(passport.getByText("The parts match the bill of materials"));
});
