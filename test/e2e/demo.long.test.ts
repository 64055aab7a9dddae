import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Actors, existingDevnet } from "@touchmark/cli";
import { Amount, repriceDesign, resolveVersion, retireDesign, searchDesigns } from "@touchmark/client";
import { expect, onTestFinished, test } from "vitest";
import { startDevnet } from "./devnet-process.ts";

test("N-99 a second demo adds no duplicates, and keeps or survives the user's changes to its designs", async () => {
  const home = mkdtempSync(join(tmpdir(), "touchmark-demo-"));
  let devnet = await startDevnet(home, "--demo");
  onTestFinished(async () => {
    await devnet.stop();
    rmSync(home, { recursive: true, force: true });
  });
  const clientOf = (name: string) => new Actors(existingDevnet(home), new AbortController().signal).as(name);
  const titles = async () =>
    (await searchDesigns((await clientOf("cy")).api, {})).items.map((it) => it.title).sort();
  const [ben, noor] = [await clientOf("ben"), await clientOf("noor")];
  await repriceDesign(ben, {
    version: (await resolveVersion(ben, "Long cabinet hinge")).id,
    price: Amount.of(900),
  });
  await retireDesign(noor, { version: (await resolveVersion(noor, "Twisted vase")).id });
  const before = await titles();
  expect(before).toHaveLength(9);

  await devnet.stop();
  devnet = await startDevnet(home, "--demo");
  expect(await titles()).toEqual(before);
  expect((await resolveVersion(await clientOf("cy"), "Long cabinet hinge")).record.seq).toBe(2);
});
