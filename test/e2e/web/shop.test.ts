import { readFileSync } from "node:fs";
import { serviceUrl } from "@touchmark/devnet";
import { orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { readAddress, readPartDetails } from "@touchmark/tasks/internal/messages";
import { expect, test } from "vitest";
import { asciiStl, BOX_TRIANGLES } from "../../../packages/client/test/catalogue/models.ts";
import { hasOutsideData, outsideData } from "../../support/outside-data.ts";
import { sampleSize } from "../../support/sample-size.ts";
import {
  actAs,
  alterResponses,
  goTo,
  openBrowser,
  recordRequests,
  settled,
  visit,
} from "./support/browser.ts";
import { button, fill, upload } from "./support/controls.ts";
import { balanceOf, clientOf, uniqueName, webDevnet } from "./support/devnet.ts";

const PLATE = outsideData(
  "cad",
  sampleSize({ quick: "featuretype.STEP", full: "nist_mtc_crada_plate.STEP" }),
);
const ADDRESS = { "Full name": "Cy Quillfeather", "Street address": "Lindenallee 7", Town: "Potsdam" };

function centsIn(text: string): readonly number[] {
  return [...text.matchAll(/(\d+)\.(\d\d) EUR/g)].map(([, euros, cents]) => Number(`${euros}${cents}`));
}

test.runIf(hasOutsideData(PLATE, "a price for a STEP file"))(
  "a visitor gets prices for a STEP file, and no request carries the file",
  async () => {
    const page = await visit("/upload");
    const sent = recordRequests(page);
    await page.getByLabel("Model file").setInputFiles(upload("plate.step", readFileSync(PLATE)));
    await page.getByRole("list", { name: "Makers" }).getByText("EUR").first().waitFor();
    await settled(page);
    expect(centsIn(await page.locator(".shop-price").innerText())[0]).toBeGreaterThan(0);
    expect(sent.length).toBeGreaterThan(0);
    expect(sent.filter((it) => /plate\.step|ISO-10303|CARTESIAN_POINT/.test(it))).toEqual([]);
    expect(Math.max(...sent.map((it) => it.length))).toBeLessThan(readFileSync(PLATE).length / 10);
  },
);

test("an uploaded part's checkout survives a reload, and an interrupted order is finished without paying twice", async () => {
  const secret = uniqueName("bracket");
  const content = asciiStl(BOX_TRIANGLES).replaceAll("box", secret);
  const page = await openBrowser((await webDevnet()).url, "/upload");
  const sent = recordRequests(page);
  const wasSent = (text: string) =>
    sent.some((it) => it.includes(text) || it.includes(Buffer.from(text).toString("hex")));
  await page.getByLabel("Model file").setInputFiles(upload(`${secret}.stl`, content));
  await page.getByLabel("Unit").selectOption("m");
  await page.getByText("No maker can make a part of this size").waitFor();
  await page.getByLabel("Unit").selectOption("mm");
  await page.getByLabel("Deliver to").selectOption("DE");
  await page.getByLabel("Material").selectOption("PETG");
  await button(page, "Choose max").click();
  await fill(page, ADDRESS);
  await actAs(page, "cy");

  await page.goto("/");
  await page.getByRole("link", { name: "Continue to checkout" }).click();
  await page.getByText("from your balance").waitFor();
  await settled(page);
  const [making = 0, fee = 0, shipping = 0, tax = 0, total = 0, deposit = 0, due = 0] = centsIn(
    await page.locator(".price-lines").innerText(),
  );
  expect([making + fee + shipping + tax, total + deposit]).toEqual([total, due]);
  expect(wasSent("age-encryption.org")).toBe(false);

  const cy = await clientOf("cy");
  const { free } = await balanceOf(cy);
  // The payment succeeds, and the address is then lost on its way.
  await page.route("**/v1/messages", (it) => (it.request().method() === "POST" ? undefined : it.fallback()));
  await Promise.all([
    page.waitForRequest((it) => it.method() === "POST" && it.url().endsWith("/v1/messages")),
    button(page, "Place order").click(),
  ]);
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.goto("/checkout");
  await button(page, "Finish the order").click();
  await page.waitForURL("/orders/*");

  expect((await balanceOf(cy)).free).toBe(free - due);
  const max = await clientOf("max");
  const { id } = await resolve(max, orders, page.url().split("/").at(-1) ?? "");
  expect(await readAddress(max, id)).toEqual({ status: "withheld", town: "Potsdam", country: "DE" });
  expect(await readPartDetails(max, id)).toMatchObject({ fileName: `${secret}.stl`, size: [10, 20, 30] });
  // The ciphertext's header shows that the upload was captured.
  expect(["age-encryption.org", secret, ...Object.values(ADDRESS)].filter(wasSent)).toEqual([
    "age-encryption.org",
  ]);
  await goTo(page, "/checkout");
  await page.getByText("You have nothing to check out").waitFor();
});

const IS_PICTURE_RED = `(() => {
  const [image, context] = [document.querySelector(".gallery-card img"), new OffscreenCanvas(1, 1).getContext("2d")];
  if (image?.naturalWidth) context.drawImage(image, -image.naturalWidth / 2, -image.naturalHeight / 2);
  const [red, green, blue] = context.getImageData(0, 0, 1, 1).data;
  return red > 2 * green && green === blue;
})()`;

test("the picture shows the chosen colour, and signing out deletes the checkout", async () => {
  const page = await visit("/?q=planter", "cy");
  await page.getByRole("link", { name: "Faceted planter" }).click();
  await page.getByLabel("Deliver to").selectOption("DE");
  await page.getByLabel("Colour").selectOption("red");
  await expect.poll(() => page.evaluate(IS_PICTURE_RED)).toBe(true);
  await button(page, "Buy now").click();
  await fill(page, ADDRESS);
  await actAs(page, "");
  await page.getByText("You have nothing to check out").waitFor();
  await page.reload();
  await page.getByText("You have nothing to check out").waitFor();
});

test("a devnet's shop stays closed while the devnet starts, and then opens without a reload", async () => {
  // Other tests publish designs on this chain, so the planter may not be on the catalogue's first page.
  const page = await visit("/?q=planter");
  let isReady = false;
  await alterResponses(page, `${serviceUrl((await webDevnet()).actors.devnet)}/status*`, (body) =>
    JSON.stringify({ ...JSON.parse(body), isReady }),
  );
  await page.reload();
  await page.getByText("The test network is still starting").waitFor();
  const product = page.getByRole("link", { name: "Faceted planter" });
  expect(await product.count()).toBe(0);

  isReady = true;
  await product.waitFor();
});
