import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LEDGER_VERSION_HEADER } from "@touchmark/api";
import { ClientError } from "@touchmark/client";
import { verifyAuthenticity } from "@touchmark/client/light";
import { ID_BYTES, toId } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { listeningPort } from "../../../test/support/ports.ts";
import { requireGenuine } from "../src/domains/units/authenticity-output.ts";
import { ACCOUNT, stubApi } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

const NEXT = LEDGER_VERSION + 1;

/** A user, and working nodes that report the given ledger versions. */
async function start(...versions: readonly number[]) {
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());

  const urls: string[] = [];
  for (const version of versions) {
    const server = stubApi({ directory: user.directory, chainId: "story-0011223344556677", peers: 3 });
    server.prependListener("request", (_, response) => response.setHeader(LEDGER_VERSION_HEADER, version));
    onTestFinished(() => server.close().closeAllConnections());
    await once(server.listen(0, "127.0.0.1"), "listening");
    urls.push(`http://127.0.0.1:${listeningPort(server)}`);
  }

  const run = (line: string, env = {}) =>
    user.runIn({ env: { TOUCHMARK_NODE: urls.join(), ...env } }, ...line.split(" "));
  return { user, urls, run };
}

test.each([LEDGER_VERSION - 1, LEDGER_VERSION])(
  "N-378 ledger version %i causes no warning",
  async (version) => {
    const { run } = await start(version);

    expect(await run("chain peers")).toMatchObject({ code: 0, err: expect.not.stringContaining("Warning") });
  },
);

test("N-378 a later version causes a warning on standard error, and the JSON output stays valid", async () => {
  const { urls, run } = await start(NEXT);

  const { code, out, err } = await run("chain status --json");

  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ chainId: "story-0011223344556677" });
  expect(JSON.parse(err)).toEqual({
    warning: "CLIENT_OUTDATED",
    message: expect.stringContaining(`${urls[0]} reports ledger version ${NEXT}`),
    advice: expect.stringContaining("Install the current release"),
  });
});

test("N-378 nodes that claim a later version cause one warning, and cannot stop a payment", async () => {
  const { run } = await start(NEXT, 999_999_999, NEXT, LEDGER_VERSION);
  await run("key create ann --insecure-plain-keys");

  const { code, err } = await run(`chain op pay transfer --to ${ACCOUNT} --currency EUR --amount 1 --yes`);

  expect(code, err).toBe(0);
  expect(err.match(/^Warning: .* reports ledger version/gm)).toHaveLength(1);
});

test.each([
  [NEXT, false],
  [NEXT + 1, true],
])("N-379 if the next program is installed, version %i causes a warning: %s", async (version, warns) => {
  const { user, run } = await start(version);
  mkdirSync(join(user.directory, "bin"));
  writeFileSync(join(user.directory, "bin/touchmark"), "");

  const { err } = await run("chain status", { TOUCHMARK_NEXT_RELEASE: user.directory });

  expect(err.includes("Install the current release")).toBe(warns);
});

test.each([
  ["CLIENT_OUTDATED", /^Install the current release.*choose another node/],
  ["UNPROVEN", /^Run `touchmark config network trust`/],
] as const)("N-378 after %s, a unit is not genuine, and the advice is %s", async (code, expected) => {
  const read = () => Promise.reject(new ClientError(code, "node"));
  const result = await verifyAuthenticity({ read }, { unit: toId("unit", new Uint8Array(ID_BYTES)) });

  const advice = expect.stringMatching(expected);
  expect(() => requireGenuine(result)).toThrow(expect.objectContaining({ code: "NOT_GENUINE", advice }));
});
