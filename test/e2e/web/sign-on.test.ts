import { once } from "node:events";
import { createServer } from "node:http";
import { bytesToHex } from "@touchmark/core";
import { transferMoney } from "@touchmark/tasks/payments";
import type { Page } from "playwright-core";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { claimPorts, listeningPort } from "../../support/ports.ts";
import { companyWithDirectory } from "../integrations/support/sign-on.ts";
import { checkLayout } from "./support/accessibility.ts";
import { goTo, openBrowser } from "./support/browser.ts";
import { button, press } from "./support/controls.ts";
import { balanceOf } from "./support/devnet.ts";

const { url, company, directory, serve, stop } = await companyWithDirectory();
await serve();
afterAll(stop);

/** Runs in the page. It ages the last renewal, and wakes the app as another tab would. */
const MAKE_RENEWAL_DUE = `indexedDB.open("touchmark ${company.chainId}").onsuccess = ({ target }) => {
  const store = target.result.transaction("device", "readwrite").objectStore("device");
  store.get("current").onsuccess = ({ target }) => store.put({ ...target.result, checkedAt: 0 }, "current");
  store.transaction.oncomplete = () => dispatchEvent(new Event("storage"));
}; undefined`;

async function signIn(page: Page, user: string): Promise<void> {
  await button(page, "Sign in with your company account").click();
  await page.locator("[name=user]").fill(user);
  await button(page, "Enter").click();
  await page.getByRole("heading", { name: "Home" }).waitFor();
}

test("a person signs in and pays, a colleague sees who paid, and removal from the directory ends access", async () => {
  directory.users.set("Ann", ["accounts"]).set("Bo", ["accounts", "purchasing"]);
  const before = (await balanceOf(company)).free;
  const page = await openBrowser(url, "/sign-in?code=planted&state=planted&next=//evil.example");
  await page.getByText("was not started in this browser").waitFor();
  await page.getByText("only for company accounts").waitFor();
  expect(await page.getByText(/Restore a backup|Passkey/).count()).toBe(0);
  await checkLayout(page, "sign-on");
  await signIn(page, "Ann");
  expect(page.url()).toBe(`${url}/home`);
  await goTo(page, "/tasks/pay.transfer");
  await page.getByLabel("Recipient").fill("dave");
  await page.getByLabel("Amount").fill("60");
  await press(page, transferMoney.title);
  expect((await balanceOf(company)).free).toBe(before - 6_000);
  await button(page, "Account menu for Ann Weber").click();
  await button(page, "Sign out").click();
  await button(page, "Leave").click();

  await signIn(page, "Bo");
  await page.goto("/account/staff");
  await page.getByRole("row", { name: transferMoney.summary }).getByText("Ann Weber").waitFor();
  directory.users.delete("Bo");
  await page.evaluate(MAKE_RENEWAL_DUE);
  await page.getByText("directory has ended your session").waitFor();
  await page.getByText("You are working for").waitFor({ state: "detached" });
  await goTo(page, "/join");
  await page.getByText("only for company accounts").waitFor();
});

test("a hostile node supplies neither code nor validators on the company's origin", async () => {
  const requested: string[] = [];
  const hostile = createServer((request, response) => {
    requested.push(`${request.url}`);
    response.writeHead(200, { "content-type": "text/javascript", "access-control-allow-origin": "*" });
    response.end("globalThis.isHostile = true");
  }).listen((await claimPorts()) + 1, "127.0.0.1");
  onTestFinished(() => hostile.close().closeAllConnections());
  await once(hostile, "listening");
  const node = `http://127.0.0.1:${listeningPort(hostile)}`;
  const origin = await serve({ config: `public-node-url: ${node}` });
  const page = await openBrowser(origin, "/explorer");
  await page.getByText("The server is not answering").waitFor();
  expect(await page.evaluate("globalThis.isHostile")).toBeUndefined();
  expect(new Set(requested.map((it) => it.slice(0, 4)))).toEqual(new Set(["/v1/"]));

  const get = (path: string) => fetch(origin + path, { headers: { accept: "text/html" }, redirect: "error" });
  expect(await (await get("/web.json")).json()).toMatchObject({
    trusted: { validators: company.options.trusted.validators.map(bytesToHex), expiry: expect.any(Object) },
  });
  for (const path of [
    "/",
    "/p/1",
    "/webhooks",
    "/00/106141411234567897?view=app",
    "/01/09506000134352?view=app",
  ])
    expect((await get(path)).headers.get("content-security-policy")).toContain("script-src 'self';");
  for (const path of ["/v1/status", "/assets/hostile.js", "/assets/..%2finputs.sha256"]) {
    const { status, headers } = await get(path);
    expect([status, headers.get("content-security-policy")]).toEqual([
      404,
      "default-src 'none'; frame-ancestors 'none'",
    ]);
  }
});
