import { Api, systemTimer } from "@touchmark/client";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { inProcessDevnet, scratchFile } from "../../support/devnet.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

/** Makes the node report too few copies of every file, and skips the pause after each report. */
function reportTooFewCopies(): void {
  const sleep = vi.spyOn(systemTimer, "sleep");
  const { unvalidated } = Api.prototype;
  vi.spyOn(Api.prototype, "unvalidated").mockImplementation(function (this: Api, request) {
    if (!request.path.endsWith("/copies")) return unvalidated.call(this, request);
    sleep.mockResolvedValueOnce();
    return Promise.resolve({ copies: 1, required: 2 });
  });
  onTestFinished(() => void vi.restoreAllMocks());
}

test("F-3 an under-replicated upload reports that its transaction took effect, and a repeat keeps the record", async () => {
  const command = `file create ${scratchFile("report.pdf", "An under-replicated report")} --as sue`;
  reportTooFewCopies();
  expect(await devnet.failure(command)).toMatch(/the transaction took effect.*\n +Repeat this exact command/);
  const lines = (await devnet.failure(`${command} --json`)).trim().split("\n");
  const failure = JSON.parse(lines.at(-1) ?? "");
  expect(failure).toEqual({
    error: "FILE_UNDER_REPLICATED",
    message: expect.stringContaining("the transaction took effect"),
    advice: expect.stringContaining("Repeat this exact command"),
  });
  vi.restoreAllMocks();
  const { file } = await devnet.json(command);
  expect(failure.message).toContain(`${file}: 1 of the required 2`);
});
