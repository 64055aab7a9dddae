/** Publishing and maintaining designs on a real node in members mode. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Api, type Fetch } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { directorySpool } from "@touchmark/client/native";
import { Amount, portableHasher } from "@touchmark/core";
import { accountUsage, contentDigests, designs, fileDigests, storageUsage } from "@touchmark/state";
import { createDesign } from "@touchmark/tasks/designs";
import {
  type Input,
  memoryStore,
  readMetadata,
  TaskClient,
  type TaskClientOptions,
} from "@touchmark/tasks/internal";
import { afterAll, expect, test, vi } from "vitest";
import {
  BOX_TRIANGLES,
  binaryStl,
  modelXml,
  threeMf,
} from "../../../packages/client/test/catalogue/models.ts";
import { inProcessDevnet, scratchDirectory, scratchFile } from "../../support/devnet.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());
const directory = scratchDirectory();

/** A model with contents that no other test uses. */
function newStl(): Buffer {
  return binaryStl(BOX_TRIANGLES, randomBytes(16).toString("hex"));
}

function save(name: string, content: Uint8Array | string = newStl()): string {
  return scratchFile(name, content);
}

function tryAs(name: string, ...words: readonly string[]) {
  return devnet.attempt([...words, "--as", name].map((it) => `'${it}'`).join(" "));
}

/** Runs a command that must succeed, and returns its JSON output. */
async function as(name: string, ...words: readonly string[]) {
  const { code, out, err } = await tryAs(name, ...words, "--json");
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

async function errorAs(name: string, ...words: readonly string[]): Promise<string> {
  const { code, err } = await tryAs(name, ...words);
  expect(code).not.toBe(0);
  return err;
}

async function clientOf(name: string, options: Partial<TaskClientOptions> & { readonly fetch?: Fetch } = {}) {
  const { trusted } = devnet.actors;
  const signer = await devnet.actors.signer(name);
  const api = new Api({ url: devnet.url, credentials: { signer }, fetch: options.fetch ?? fetch });
  return new TaskClient({ apis: [api], trusted, key: signer, ...options });
}

async function usageOf(name: string) {
  const client = await clientOf(name);
  const me = await client.me();
  return {
    open: (await client.get(accountUsage, me))?.openObjects ?? 0,
    bytes: (await client.get(storageUsage, me)) ?? 0,
  };
}

test("a corrupt file or invalid terms are rejected before anything is signed", async () => {
  const before = await usageOf("ada");
  const good = save("good.stl");
  const cases: readonly (readonly [error: string, ...words: string[]])[] = [
    ["cut.stl: the file is truncated", save("cut.stl", newStl().subarray(0, 500)), "--price", "1"],
    ["the format forbids <!DOCTYPE>", save("xxe.3mf", threeMf(`<!DOCTYPE a>${modelXml()}`)), "--price", "1"],
    ["the design has no price", good],
    ["is not a PNG, JPEG, WebP or GIF image", good, "--price", "1", "--image", good],
    ["is the design file itself", good, "--price", "1", "--licence-file", good],
    ["cannot have an access fee", good, "--policy", "open", "--access-fee", "1"],
    ["shares are 60%, 50%", good, "--price", "1", "--co-author", "ben=60%", "--co-author", "mia=50%"],
    ['"width" is given twice', good, "--price", "1", "--tolerance", "+-1mm", "--tolerance", "width=+-2mm"],
    ["the title contains a control character", good, "--price", "1", "--title", "a\u001b[2J"],
  ];
  for (const [error, ...words] of cases)
    expect(await errorAs("ada", "design", "create", ...words)).toContain(error);
  expect(await errorAs("cy", "design", "create", good, "--price", "1")).toContain("the role designer");
  expect(await usageOf("ada")).toEqual(before);
});

test("an interrupted publication resumes, and reveals the file's digest only after it is registered", async () => {
  const content = newStl();
  const digest = portableHasher.sha256(content);
  const file = { source: bytesSource(content), name: "strut.stl" };
  const input: Input<typeof createDesign.input> = { file, currency: "EUR", price: Amount.of(100) };
  const durable = { store: memoryStore(), spool: directorySpool(join(directory, "spool")) };
  const observer = await clientOf("ada");
  const before = await usageOf("ada");
  const stages = [
    "Uploading the catalogue entry",
    "Registering",
    "Encrypting strut.stl",
    "Uploading strut.stl",
  ];
  for (const stage of stages) {
    const interruption = new AbortController();
    const client = await clientOf("ada", {
      ...durable,
      signal: interruption.signal,
      onProgress: ({ message }) => void (message.startsWith(stage) && interruption.abort()),
    });
    await expect(createDesign(client, input), stage).rejects.toMatchObject({ code: "ABORTED" });
    // An observer who saw the digest in a file record could claim it and register it first.
    const isRevealed =
      (await observer.get(fileDigests, { registrant: await observer.me(), digest })) !== undefined;
    const isRegistered = (await observer.get(contentDigests, digest)) !== undefined;
    expect({ stage, isRevealed, isRegistered }).toEqual({
      stage,
      isRevealed: stage === "Uploading strut.stl",
      isRegistered: stage.endsWith("strut.stl"),
    });
  }
  const { design, version } = await createDesign(await clientOf("ada", durable), input);
  expect(await observer.require(designs, design)).toMatchObject({ seq: 1 });
  // The design file, its catalogue entry and its rendered picture are each stored once.
  expect(await usageOf("ada")).toEqual({ open: before.open + 1, bytes: before.bytes + 3 * 65_536 });
  const copy = join(directory, "strut-copy.stl");
  await as("mia", "file", "download", "strut", "--out", copy);
  expect(readFileSync(copy)).toEqual(content);
  expect(await errorAs("ben", "design", "create", copy, "--price", "1")).toContain(
    'published as "strut" by ada',
  );

  const forging: Fetch = async (url, init) => {
    const response = await fetch(url, init);
    if (!`${url}`.endsWith("/content")) return response;
    return new Response((await response.text()).replace("strut", "strap"), response);
  };
  const deceived = await clientOf("cy", { fetch: forging });
  await expect(readMetadata(deceived, version)).rejects.toMatchObject({ code: "FILE_CORRUPT" });
});

// The remaining tests run concurrently, because each publication waits a second for its claim.
test.concurrent("a remix pays every ancestor, and the lowest price in the error is the ledger's", async () => {
  const terms = [
    "--remix",
    "approval",
    "--remix-share",
    "25%",
    "--remix-minimum",
    "0.90",
    "--co-author",
    "mia=20%",
  ];
  await as("ada", "design", "create", save("Cog.stl"), "--price", "2", ...terms);
  const fine = ["design", "create", save("Fine cog.stl"), "--price", "4", "--remix-minimum", "1.50"];
  expect(await errorAs("ben", ...fine, "--remix-of", "Cog")).toContain("design approve-remix");
  await as("ada", "design", "approve-remix", "Cog", "--designer", "ben");
  expect(await errorAs("ben", ...fine, "--remix-of", "Cog=20%")).toContain("requires at least 25%");
  await as("ben", ...fine, "--remix-of", "Cog");
  const pair = ["design", "create", save("Cog pair.stl"), "--remix-of", "Cog", "--remix-of", "Fine cog"];
  expect(await errorAs("ada", ...pair, "--price", "1")).toContain("at least 2.40 EUR");
  const { version } = await as("ada", ...pair, "--price", "2.40");
  const reprice = ["chain", "op", "design", "reprice", "--version", version, "--price", "239"];
  expect(await errorAs("ada", ...reprice)).toContain("PARENT_TERMS_UNMET");
  const { out } = await tryAs("cy", "design", "show", "cog pair");
  expect(out).toMatch(/0\.60 EUR to ben for "Fine cog"/);
  expect(out).toMatch(/1\.44 EUR to ada for "Cog"/);
  expect(out).toMatch(/0\.36 EUR to mia for "Cog"/);
  const authors = async () => /^authors +(.*)$/m.exec((await tryAs("cy", "design", "show", "Cog")).out)?.[1];
  expect(await authors()).toBe("ada");
  await as("mia", "design", "confirm", "Cog");
  expect(await authors()).toBe("ada, mia");
});

test.concurrent("a revision keeps the terms, which cover another format and protect the price from a remix", async () => {
  const image = save("a.png", Buffer.from("\x89PNG\r\n\x1a\n", "latin1"));
  const catalogue = [
    "--title",
    "Crank",
    "--tag",
    "Cabinet, handle",
    "--image",
    image,
    "--licence-file",
    save("l.txt", "Terms"),
  ];
  const terms = ["--price", "5", "--access-fee", "7", "--co-author", "ben=30%", "--material", "PLA=1g..2g"];
  const first = await as("ada", "design", "create", save("crank.stl"), ...catalogue, ...terms);
  await as("ada", "file", "restrict", first.file, "--makers", "DEV-1");
  const second = await as(
    "ada",
    "design",
    "revise",
    "Crank",
    save("crank-2.3mf", threeMf(modelXml())),
    "--price",
    "6",
  );
  const other = await as("ada", "design", "add-file", "Crank", save("crank.step", "ISO-10303-21;"));
  const before = await as("cy", "design", "show", first.version);
  const after = await as("cy", "design", "show", "Crank");
  const { authors, materials, termsDigest } = before.record;
  expect(after).toMatchObject({
    id: second.version,
    record: { seq: 2, price: 600, authors, materials, termsDigest },
    metadata: { tags: ["cabinet", "handle"], images: before.metadata.images, file: { format: "3mf" } },
    accessFee: { currency: "EUR", amount: 700 },
  });
  const roles = after.files.map((it: { readonly role: string }) => it.role);
  expect(roles.sort()).toEqual(["content", "image", "metadata", "representation", "terms"]);
  for (const file of [second.file, other.file]) {
    const { out } = await tryAs("ada", "file", "show", file);
    expect(out).toContain("7.00 EUR");
    expect(out).toContain("DEV-1");
  }
  await as("ada", "file", "fee", "Crank", "9");
  expect((await tryAs("ada", "file", "show", other.file)).out).toContain("9.00 EUR");
  const copy = ["design", "create", save("Crank copy.stl"), "--remix-of", "Crank", "--price", "0"];
  expect(await errorAs("ben", ...copy)).toContain("at least 6.00 EUR");
  await as("ada", "design", "retire", "Crank");
  expect(await as("cy", "design", "show", "Crank")).toMatchObject({ id: first.version });
});

test.concurrent("the arbiter of a contest can read the evidence, and the winner can publish its own file but not read the original", async () => {
  const model = save("Sheave.stl");
  await as("ben", "design", "create", model, "--price", "1");
  await as("ben", "design", "sale", "create", "Sheave", "--to", "ada", "--price", "0");
  expect(await errorAs("ben", "design", "reprice", "Sheave", "--price", "2")).toContain(
    "while it is offered to ada",
  );
  await as("ada", "design", "sale", "reject", "Sheave");
  await as(
    "ada",
    "dispute",
    "create",
    "--kind",
    "design",
    "Sheave",
    "--evidence",
    save("sketch.txt", "My sketch"),
  );
  const arbiterOf = async () =>
    /and (\w+) decides/.exec((await tryAs("ada", "design", "show", "Sheave")).out)?.[1];
  const draw = { timeout: 120_000, interval: 1_000 };
  const arbiter = await vi.waitUntil(arbiterOf, draw);
  const { evidence: file } = await as(arbiter, "design", "show", "Sheave");
  const copy = join(directory, "evidence.txt");
  expect(await errorAs("cy", "file", "download", file, "--out", copy)).toMatch(
    /may not|not allowed|FORBIDDEN/i,
  );
  await as(arbiter, "file", "download", file, "--out", copy);
  expect(readFileSync(copy, "utf8")).toBe("My sketch");
  const decision = [
    "dispute",
    "rule",
    "--kind",
    "design",
    "Sheave",
    "--uphold",
    "--evidence",
    save("decision.txt", "Copied"),
  ];
  expect(await errorAs("ben", ...decision)).toMatch(/NOT_YOURS.*The contest's arbiter.*design show vers1/s);
  await as(arbiter, ...decision);
  await vi.waitUntil(async () => (await as("cy", "design", "show", "Sheave")).record.wrongful, draw);
  for (const name of ["ada", arbiter])
    expect(await errorAs(name, "file", "download", "Sheave", "--out", copy)).toContain("may not read");
  await as("ada", "design", "create", model, "--price", "1");
  const namesake = await tryAs("ben", "design", "create", save("sheave.step", "ISO"), "--policy", "open");
  expect(namesake).toMatchObject({ code: 0, err: expect.stringContaining('already named "sheave"') });
});
