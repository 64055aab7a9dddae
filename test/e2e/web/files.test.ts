import { randomBytes } from "node:crypto";
import { bytesSource } from "@touchmark/client/files";
import { Amount, idFromText, idToText, isRejection } from "@touchmark/core";
import { createDesign, grantLicence } from "@touchmark/tasks/designs";
import { fetchFile } from "@touchmark/tasks/files";
import { expect, test } from "vitest";
import { stl } from "../../support/guides/sample-files.ts";
import { actAs, alterResponses, expectVisible, goTo, settled, visit } from "./support/browser.ts";
import { button, card, downloaded, press, submitForm, upload } from "./support/controls.ts";
import { clientOf, webDevnet } from "./support/devnet.ts";

/** More than one chunk of the spool. */
const FILE_BYTES = 5_000_000;
const UPLOADS = /\/v1\/files\/[^/]+\/content/;

const { actors } = await webDevnet();

test("an encrypted upload resumes after a reload, and its owner grants access, changes the key, sees the true reader and revokes it", async () => {
  const content = randomBytes(FILE_BYTES);
  const page = await visit("/files", "ben");
  const store = async (): Promise<void> => {
    await button(page, "Store a file").click();
    await page.getByLabel("File", { exact: true }).setInputFiles(upload("notes.bin", content));
    await button(page, "Continue").click();
  };
  await page.route(UPLOADS, () => undefined);
  await store();
  await Promise.all([page.waitForRequest(UPLOADS), button(page, "Sign").click()]);
  await page.reload();
  await page.unroute(UPLOADS);
  // The registration was signed before the reload, so there is nothing to review.
  await store();
  await page.getByText("This finished your earlier attempt").waitFor();
  await button(page, "Close").click();
  await submitForm(page, "Grant access", { Participant: "ivo" });
  await submitForm(page, "Encrypt again");

  await actAs(page, "ivo");
  expect((await downloaded(page, () => press(page, "Download"))).equals(content)).toBe(true);

  const [real, framed] = [idToText("acct", actors.account("ivo")), idToText("acct", actors.account("mia"))];
  await alterResponses(page, "**/v1/requests?*", (text) => text.replaceAll(real, framed));
  await actAs(page, "ben");
  await card(page, "Access log").getByText("With a grant").waitFor();
  await settled(page);
  expect(await card(page, "Access log").getByRole("link").allInnerTexts()).toEqual(["ivo"]);

  await press(page, /^Revoke/);
  const file = idFromText("file", page.url().split("/").at(-1) ?? "");
  if (isRejection(file)) throw new Error(`${page.url()} is not a file's page`);
  const again = fetchFile(await clientOf("ivo"), { file, save: () => Promise.resolve() });
  await expect(again).rejects.toMatchObject({ code: "ACCESS_DENIED" });
});

test("a licensee reads a design's confidential title once the owner has released the key from its inbox", async () => {
  const ben = await clientOf("ben");
  const file = { name: "vane.stl", source: bytesSource(Buffer.from(stl("stealth vane"))) };
  const terms = {
    title: "Stealth vane",
    codeName: "Falcon",
    policy: "private",
    price: Amount.of(1),
    currency: "EUR",
  } as const;
  const { version } = await createDesign(ben, { file, ...terms });
  await grantLicence(ben, { version, grantee: actors.account("mia"), quota: 1 });
  const path = `/designs/${idToText("vers", version)}`;
  const page = await visit(path, "mia");
  await button(page, /^Show the confidential/).click();
  await button(page, "Sign").click();
  await page.getByText(/has not released the key/).waitFor();
  await button(page, "Close").click();
  await goTo(page, "/inbox", "ben");
  await press(page, "Release the key");
  await goTo(page, path, "mia");
  await button(page, /^Show the confidential/).click();
  await expectVisible(page.getByText("Stealth vane"));
  await goTo(page, "/files?show=shared&q=falcon");
  await page
    .getByRole("link", { name: /^Falcon/ })
    .first()
    .waitFor();
  await goTo(page, "/my/designs?show=licences&q=falcon", "ben");
  await page.getByLabel("Select row 1").check();
  await press(page, /^Revoke.*\(1\)/);
  await page.getByText("Nothing matches these filters").waitFor();
});
