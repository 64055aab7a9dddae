import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { bytesToHex, Height } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Load, partOf } from "./load.ts";
import { Story } from "./story.ts";

afterEach(() => Story.endAll());

interface Made {
  readonly height: number;
}

test("N-112, N-114 a backup of a node under load verifies, is a state that all have signed, and goes on as a node", async () => {
  const story = await Story.begin("--p2p-followers", "1");
  await story.mint();
  const { network } = story;
  const [backup, restored, dump] = ["backup", "restored", "dump.json"].map((it) =>
    join(network.directory, it),
  ) as [string, string, string];
  const home = network.homeOf(0);
  const load = new Load(story, 2);
  await story.until("something to save", () => Promise.resolve(load.paid > 20));
  const { height } = JSON.parse(await network.run("backup", "--home", home, "--to", backup)) as Made;
  await load.stop();
  expect([...load.ends.keys()]).toEqual(["ok"]);
  await network.run("debug", "dump", "--home", home, "--to", dump);
  expect(JSON.parse(readFileSync(dump, "utf8"))).toMatchObject({
    running: { status: { chainId: network.genesis.chainId }, metrics: expect.stringMatching(/touchmark_/) },
  });
  await network.run("restore", "--home", restored, "--backup", backup, "--insecure-plain-keys");
  expect(await network.run("verify", "--home", restored)).toMatch(/as they were signed/);
  // All nodes have the height that was restored, with the same state.
  const { chain } = JSON.parse(
    await network
      .run("debug", "dump", "--home", restored, "--to", `${dump}.2`)
      .then(() => readFileSync(`${dump}.2`, "utf8")),
  ) as {
    readonly chain: { readonly stateRoot: string };
  };
  for (const api of story.apis)
    expect(bytesToHex((await api.block(Height.of(height))).stateRoot)).toBe(chain.stateRoot);
  expect(existsSync(join(restored, "config", "validator_has_signed.json"))).toBe(false);
  // It has a key that nobody knows, and follows all the same.
  const node = network.addHome(restored);
  network.start(node, "--port-base", `${network.portOf(node)}`);
  await network.healthy(node);
  expect(await story.end(story.payment(1, 2, 1), 0)).toBe("ok");
  const { finalHeight } = await partOf(story.apis, 0).status();
  expect(finalHeight).toBeGreaterThan(height);
  const api = new Api({ url: network.urlOf(node) });
  await story.until("the restored node is where the others were", async () => {
    return (await api.status()).finalHeight >= finalHeight;
  });
  await story.expectOneChain();
});
