import { readFileSync } from "node:fs";
import { resolveVersion } from "@touchmark/tasks";
import { readDesignPage } from "@touchmark/tasks/internal/designs";
import { expect, test } from "vitest";
import { BOX_TRIANGLES, binaryStl } from "../../../packages/client/test/catalogue/models.ts";
import { hasOutsideData, outsideData } from "../../support/outside-data.ts";
import { visit } from "./support/browser.ts";
import { button, fill, press, upload } from "./support/controls.ts";
import { clientOf, uniqueName } from "./support/devnet.ts";

const STEP = outsideData("cad", "featuretype.STEP");

test("a bad model gets an error or a warning, and a reader that hangs has no storage and can be cancelled", async () => {
  const page = await visit("/upload");
  const drop = (name: string, content: string | Buffer) =>
    page.getByLabel("Model file").setInputFiles(upload(name, content));
  await drop("cut.stl", binaryStl(BOX_TRIANGLES).subarray(0, 200));
  await page.getByRole("alert").getByText("the file is truncated").waitFor();
  await drop("open.stl", binaryStl(BOX_TRIANGLES.slice(1)));
  await page.getByText("This part is not watertight").waitFor();

  // The download of the STEP reader never ends.
  const { promise: isWaiting, resolve } = Promise.withResolvers();
  await page.route("**/*.wasm", resolve);
  const [worker] = await Promise.all([
    page.waitForEvent("worker"),
    drop("part.step", "ISO-10303-21; END-ISO-10303-21;"),
    isWaiting,
  ]);
  expect(await worker.evaluate("[typeof indexedDB, typeof fetch]")).toEqual(["undefined", "function"]);
  await Promise.all([new Promise((closed) => worker.once("close", closed)), button(page, "Cancel").click()]);
  await page.getByText("Drop your 3D model here").waitFor();
});

test.runIf(hasOutsideData(STEP, "publishing a STEP file"))(
  "an encrypted STEP design has public measurements in millimetres, and a picture",
  async () => {
    const [page, title] = [await visit("/publish", "noor"), uniqueName("Block")];
    await page.getByLabel("Design file").setInputFiles(upload("block.step", readFileSync(STEP)));
    await page.getByText("127 × 63.5 × 34.93 mm").waitFor();
    await fill(page, { Title: title, "Royalty per unit": "1" });
    await press(page, "Publish");
    await page.waitForURL("/designs/*");
    const client = await clientOf("cy");
    const { id } = await resolveVersion(client, page.url().split("/").at(-1) ?? "");
    expect((await readDesignPage(client, id)).metadata).toMatchObject({
      file: { format: "step", unit: "in" },
      geometry: { dimensions: { width: 127 }, volume: expect.closeTo(190_500, -3), isWatertight: true },
      images: [{ mediaType: "image/png" }],
    });
  },
);
