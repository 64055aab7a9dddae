import { LEDGER_VERSION_HEADER } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { isAppOutdated, watchLedger } from "../src/network/updates.ts";

test("N-378 an open page notices a later ledger version, even if it cannot read the response", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  vi.stubGlobal("document", { hidden: false });
  onTestFinished(() => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });

  let version = LEDGER_VERSION;
  const fetch = () =>
    Promise.resolve(Response.json({}, { headers: { [LEDGER_VERSION_HEADER]: `${version}` } }));
  watchLedger(() => new Api({ url: "http://node", fetch }));

  const isOutdatedAfterTimer = async () => {
    await vi.advanceTimersToNextTimerAsync();
    return isAppOutdated.value;
  };

  for (const reported of [LEDGER_VERSION + 1, LEDGER_VERSION]) {
    version = reported;
    await expect.poll(isOutdatedAfterTimer).toBe(reported > LEDGER_VERSION);
  }
});
