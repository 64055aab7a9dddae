import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Api } from "@touchmark/client";
import { Amount, bytesToHex, encode, Height, idToText, must, toId } from "@touchmark/core";
import { Actors, CHANNEL_NAME, existingDevnet, nodeHome } from "@touchmark/devnet";
import { catalog, disclosures, files, hasColumns, orders, units } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { disclose } from "@touchmark/tasks/channels";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stoppedDevnet } from "../../support/devnet.ts";
import { runExample } from "./support/examples.ts";

/** In cents: a gearbox, the order of two, and the material. */
const PRICES = [73_219, 146_438, 81_437];
const FILE_SAMPLE_BYTES = 48;
const RETRY_MS = 200;

const devnet = await stoppedDevnet("setup", "public");
const { home } = devnet;
const channelHome = join(home, "channels", CHANNEL_NAME);
const { signal } = new AbortController();
let member: TaskClient;
let secrets: readonly Secret[];

/** A value that only the channel may hold, in each form in which a node could store or serve it. */
interface Secret {
  readonly name: string;
  readonly forms: readonly (Buffer | RegExp)[];
}

function bytesSecret(name: string, bytes: Uint8Array, ...texts: readonly string[]): Secret {
  const raw = Buffer.from(bytes);
  const all = [raw.toString("hex"), raw.toString("base64url"), ...texts];
  return { name, forms: [raw, ...all.map((it) => Buffer.from(it))] };
}

function contentsOf(directory: string): readonly Buffer[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile())
    .map((it) => readFileSync(join(it.parentPath, it.name)));
}

function secretsIn(contents: readonly Buffer[]): readonly string[] {
  const has = (form: Buffer | RegExp) =>
    contents.some((it) => (form instanceof RegExp ? form.test(it.toString("latin1")) : it.includes(form)));
  return secrets.filter((it) => it.forms.some(has)).map((it) => it.name);
}

async function collectSecrets(): Promise<readonly Secret[]> {
  const [placed, stored] = await Promise.all([member.api.list(orders), member.api.list(files)]);
  const blobs = contentsOf(join(nodeHome({ directory: channelHome }, 0), "data/files/store"));
  expect(placed.items.length).toBe(1);
  expect(stored.items.length).toBeGreaterThan(2);
  expect(blobs.length).toBeGreaterThan(2);
  return [
    ...placed.items.map(({ id }) => bytesSecret("order", id, idToText("ordr", id))),
    ...PRICES.map((cents) => ({
      name: `price ${cents}`,
      forms: [Buffer.from(encode(Amount.schema, Amount.of(cents))), new RegExp(`[":]${cents}[",}]`)],
    })),
    ...stored.items.flatMap(({ id, record }) => [
      bytesSecret("file id", id, idToText("file", id)),
      bytesSecret("file digest", record.digest),
    ]),
    ...blobs.map((it) => bytesSecret("file content", it.subarray(-FILE_SAMPLE_BYTES))),
    { name: "design title", forms: [Buffer.from("Planetary gearbox")] },
  ];
}

/** Every block, transaction, list and file that a public main-chain node serves. */
async function crawl(api: Api): Promise<readonly Buffer[]> {
  const paths = ["/v1/status", "/v1/activity", "/v1/search/designs", "/v1/search/makers"];
  paths.push(...catalog.entities.filter(hasColumns).map((it) => `/v1/${it.path}?limit=1000`));
  const { finalHeight } = await api.status();
  for (let height = 1; height <= finalHeight; height++) {
    paths.push(`/v1/blocks/${height}`);
    const { transactions } = await api.block(Height.of(height));
    paths.push(...transactions.map((it) => `/v1/transactions/${bytesToHex(it.txid)}`));
  }
  for (const { id } of (await api.list(files)).items) paths.push(`/v1/files/${idToText("file", id)}/content`);
  const bodies: Buffer[] = [];
  for (const path of paths) bodies.push(await fetchBody(`${api.url}${path}`));
  return bodies;
}

async function fetchBody(url: string): Promise<Buffer> {
  for (;;) {
    const response = await fetch(url);
    const body = Buffer.from(await response.arrayBuffer());
    if (response.ok) return body;
    expect(response.status, `${url}: ${body}`).toBe(429);
    await sleep(RETRY_MS);
  }
}

beforeAll(async () => {
  await devnet.start("--demo", "channel");
  member = await new Actors(existingDevnet(channelHome), signal).as("mia");
  secrets = await collectSecrets();
});

afterAll(() => devnet.stop());

test("the demo discloses one unit, and the main chain's API serves no order, price or file of the channel", async () => {
  const api = new Api({ url: devnet.url });
  const { items } = await api.list(disclosures);
  expect(items.map((it) => it.record.subject.kind)).toEqual(["unit"]);
  const bodies = await crawl(api);
  // The crawl reaches the disclosure and its file, which is where a leak is most likely.
  const unit = idToText("unit", toId("unit", must(items[0], "the disclosure").record.subject.id));
  expect(bodies.filter((it) => it.includes(unit)).length).toBeGreaterThan(1);
  expect(secretsIn(bodies)).toEqual([]);
});

test("a member discloses the unit again under the same id", async () => {
  // A disclosure replaces only one from an earlier block.
  await devnet.run("pay transfer max 0.01 --channel supply --as mia");
  const { subject } = must(
    (await new Api({ url: devnet.url }).list(disclosures)).items[0],
    "the disclosure",
  ).record;
  const { serial } = await member.require(units, toId("unit", subject.id));
  expect(await runExample(disclose, devnet, { "WINCH-1": serial })).toContain("Published the unit");
  expect((await new Api({ url: devnet.url }).list(disclosures)).items).toHaveLength(1);
});

test("a main-chain participant that is not a member cannot read the channel's API", async () => {
  const { url } = member.api;
  const signer = await devnet.actors.signer("cy");
  await expect(new Api({ url }).status()).rejects.toMatchObject({ status: 401 });
  await expect(new Api({ url, credentials: { signer } }).list(orders)).rejects.toMatchObject({ status: 403 });
});

test("the main-chain node's disk and log hold none of the values that a channel node's disk holds", async () => {
  await devnet.stop();
  const onChannelNode = secretsIn(contentsOf(nodeHome({ directory: channelHome }, 0)));
  expect(onChannelNode).toEqual(secrets.map((it) => it.name));
  const mainNode = [...contentsOf(nodeHome({ directory: home }, 0)), ...contentsOf(join(home, "logs"))];
  expect(secretsIn(mainNode)).toEqual([]);
});
