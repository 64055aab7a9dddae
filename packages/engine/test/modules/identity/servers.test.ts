import { isServerUrl, SINGLETON_KEY, servers } from "@touchmark/engine";
import { expect, test } from "vitest";
import { plantAccount } from "../../support/accounts.ts";
import { TestChain } from "../../support/chain.ts";
import { sendOk } from "./world.ts";

test("I-25 a registrar replaces or removes only its own address, and a former registrar's is dropped", () => {
  const ledger = new TestChain();
  const set = (name: string, url: string | undefined) => {
    sendOk(ledger, name, { kind: "participant.setServer", url });
    return ledger.view.get(servers, SINGLETON_KEY)?.map((it) => it.url);
  };
  set("Reg", "https://a.example");
  set("Reg2", "https://b.example");
  expect(set("Reg", "https://c.example")).toEqual(["https://b.example", "https://c.example"]);
  expect(set("Reg", undefined)).toEqual(["https://b.example"]);
  plantAccount(ledger, ledger.id("Reg2"), { roles: [] });
  expect(set("Reg", "https://a.example")).toEqual(["https://a.example"]);
});

test.each([
  ["https://example.org:8443", true],
  ["http://localhost:7704", true],
  ["http://example.org", false],
  ["http://localhost.example.org", false],
  ["https://example.org/path", false],
  ["https://user@example.org", false],
])("I-25 whether %s is a valid address is %s", (url, isValid) => {
  expect(isServerUrl(url)).toBe(isValid);
});
