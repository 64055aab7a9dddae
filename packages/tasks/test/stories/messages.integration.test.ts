/** The stories of the messages domain. finance.integration.test.ts explains how to write one. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Envelope,
  type MailboxQuery,
  mailboxPage,
  mailboxQueryDigest,
  messageId,
  queryMailbox,
  storeMessage,
} from "@touchmark/api";
import { Api, op } from "@touchmark/client";
import { decryptBytes, encryptionKeyPairOf } from "@touchmark/client/files";
import { signerOf } from "@touchmark/client/keys";
import {
  Amount,
  bytesToHex,
  type Digest,
  type Id,
  idToText,
  must,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import { designVersions, messageKeys, orders, rateCards } from "@touchmark/state";
import { memoryStore, participantName, resolve, TaskClient } from "@touchmark/tasks/internal";
import * as messages from "@touchmark/tasks/internal/messages";
import { listEnvelopes, postMessage, readMessages, sealMessage } from "@touchmark/tasks/internal/messages";
import { revealBid } from "@touchmark/tasks/trade";
import { describe, expect } from "vitest";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

const HOME = { name: "Cy Young", street: "Torstr. 1", postcode: "10119", town: "Berlin", country: "DE" };
const ELSEWHERE = { ...HOME, street: "Hafenweg 9", town: "Hamburg" };
const SALT = new Uint8Array(32).fill(7);

async function openShop(story: Story): Promise<void> {
  await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
  await story.run("trade card set --town Munich --country DE --shipping DE=4.90:2d --tax 0% --as mia");
}

/** Places an order with Mia, and sends no address. */
async function place(story: Story, addressDigest: Digest = messages.addressDigest(HOME, SALT)) {
  const cy = await story.as("cy");
  const { id: card, record } = must((await cy.api.list(rateCards)).items[0], "a rate card");
  const { name: material, colours } = must(record.materials[0], "a material");
  const receipt = await cy.submit("buy", {}, async () =>
    op("order.buy", {
      ...{
        card,
        revision: record.revision,
        quantity: 1,
        material,
        colour: must(colours[0], "a colour"),
        country: "DE",
      },
      ...{
        unitPrice: Amount.of(3_000),
        shipping: Amount.of(490),
        tax: Amount.of(0),
        maxDuesPerUnit: Amount.of(0),
      },
      version: (await resolve(cy, designVersions, "Wheel hub")).id,
      addressDigest,
    }),
  );
  const id = receipt.event("order.placed").order;
  return { id, text: idToText("ordr", id) };
}

const DENIED = { code: "MESSAGE_DENIED" };

/** Queries a company's mailbox with the key of a managed account, without the client's checks. */
async function queryAs(story: Story, name: string, company: string, filter: Partial<MailboxQuery>) {
  const [client, signer] = [await story.as(company), await story.actors.signer(name)];
  const query: MailboxQuery = {
    mailbox: await client.me(),
    reader: must(await client.holderOf(signer.publicKey), "a managed account"),
    kinds: ["address"],
    ...{ id: undefined, peer: undefined, before: undefined, signedAt: client.now(), withBoxes: true },
    ...filter,
  };
  const signature = await signer.sign(mailboxQueryDigest(client, query));
  return (await client.api.call(queryMailbox, { body: { query, signature } })).items;
}

/** Attacks with the stolen key of Mia's server, also with the help of a validator that has every box. */
async function expectOnlyAddresses(story: Story, id: Id<"ordr">): Promise<void> {
  const [cy, mia] = [await story.as("cy"), await story.as("mia")];
  const filters: Partial<MailboxQuery>[] = [
    {},
    { id, kinds: ["address", "order"] },
    { kinds: ["secret"] },
    { kinds: ["orderKeys"] },
    { id, mailbox: await cy.me() },
  ];
  for (const it of filters) await expect(queryAs(story, "server", "mia", it)).rejects.toMatchObject(DENIED);
  await expect(queryAs(story, "clerk", "cy", { id })).rejects.toMatchObject(DENIED);
  const [shared] = await readMessages(mia, { kinds: ["orderKeys"] });
  const secrets = shared?.body.kind === "orderKeys" ? shared.body.secrets : [];
  expect(secrets).toHaveLength(1);
  const { box } = await sealMessage(cy, {
    topic: { kind: "order", id },
    to: await mia.me(),
    body: { kind: "text", text: "Private" },
  });
  for (const it of secrets) expect(await decryptBytes(box, encryptionKeyPairOf(it))).toBeUndefined();
}

/** The participant's client on a new device, whose node can change each response. */
async function through(story: Story, name: string, change: (path: string, body: string) => string) {
  const { options, api } = await story.as(name);
  const fetchChanged = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init);
    return new Response(change(new URL(url).pathname, await response.text()), response);
  };
  const credentials = { signer: await story.actors.signer(name) };
  const apis = [new Api({ url: api.url, credentials, fetch: fetchChanged })];
  return new TaskClient({ ...options, apis, store: memoryStore() });
}

/** A node that answers every query with these messages. */
function servedOnly(story: Story, name: string, items: readonly Envelope[]): Promise<TaskClient> {
  const page = JSON.stringify(toJson(mailboxPage, { items }));
  return through(story, name, (path, body) => (path === queryMailbox.path ? page : body));
}

async function texts(client: TaskClient, order: Id<"ordr">): Promise<readonly string[]> {
  return (await messages.readConversation(client, { kind: "order", id: order })).map(
    messages.describeMessage,
  );
}

async function say(story: Story, line: string): Promise<void> {
  story.advance("1s");
  await story.run(`participant message send ${line}`);
}

const STORIES: Parameters<typeof taskStories>[1] = {
  async "a customer asks a maker, who answers and blocks it"(story) {
    expect(await story.failure("participant message send Hello --to otto --as cy")).toContain(
      "otto cannot receive messages yet",
    );
    await story.example(messages.setUpMessages, { dana: "otto" });
    await story.example(messages.sendMessage);
    await say(story, '"Yes.\n2030 cy to mia \u001b[2J" --to cy --as mia');
    const shown = await story.read(messages.showConversation);
    expect(shown).toMatch(
      /cy to mia\n {2}\| Can you print in PETG\?\n.*mia to cy\n {2}\| Yes\.\n {2}\| 2030/,
    );
    expect(shown).not.toContain("\u001b[2J");
    await story.example(messages.blockSender);
    expect(await story.read(messages.showConversations)).toMatch(/cy +enquiry +2 .*blocked +cy/s);
    expect(await story.failure("participant message send Hello --to mia --as cy")).toContain("blocked");
    await story.example(messages.unblockSender);
    await story.interrupted("participant message send Hello --to mia --as alice");
    expect(await story.read(messages.showConversations)).toMatch(/alice +enquiry +1 /);
  },

  async "MS-9 the maker sees the town before accepting, and the address afterwards, also of a blocked buyer"(
    story,
  ) {
    await openShop(story);
    const [cy, mia, order] = [await story.as("cy"), await story.as("mia"), await place(story)];
    expect(await messages.readAddress(mia, order.id)).toEqual({ status: "missing" });
    await story.run("participant message block cy --as mia");
    for (let attempt = 0; attempt < 3; attempt++) await messages.sendAddress(cy, order.id, HOME, SALT);
    expect(await messages.readAddress(mia, order.id)).toEqual({
      status: "withheld",
      town: "Berlin",
      country: "DE",
    });
    const served = await listEnvelopes(mia, { kinds: ["address"] }, true);
    expect(served.filter((it) => it.box.length > 0).map((it) => it.header.topic)).toMatchObject([
      { isFull: false },
    ]);
    expect(await messages.readAddress(cy, order.id)).toMatchObject({ status: "complete", address: HOME });
    await story.run(`order accept ${order.text} --as mia`);
    expect(await messages.readAddress(mia, order.id)).toMatchObject({ status: "complete", address: HOME });

    const tracking = { carrier: "DHL", number: "0034", link: "https://example.org/0034" };
    await messages.sendTracking(mia, order.id, tracking);
    expect(await messages.readTracking(cy, order.id)).toEqual(tracking);
    const script = messages.sendTracking(mia, order.id, { ...tracking, link: "javascript:alert(1)" });
    await expect(script).rejects.toThrow("link");

    const files = readdirSync(story.home, { recursive: true, withFileTypes: true }).filter((it) =>
      it.isFile(),
    );
    const stored = files.map((it) => readFileSync(join(it.parentPath, it.name)));
    expect(stored.filter((it) => it.includes("age-encryption.org")).length).toBeGreaterThan(0);
    expect(stored.filter((it) => it.includes(HOME.street) || it.includes(HOME.name))).toEqual([]);
  },

  async "MS-9 a buyer cannot pass off another address or town, and a third party cannot send one"(story) {
    await openShop(story);
    const [cy, mia, ben] = [await story.as("cy"), await story.as("mia"), await story.as("ben")];
    const [to, honest, lying] = [await mia.me(), await place(story), await place(story)];
    const elsewhere = { kind: "address", address: { ...ELSEWHERE, phone: undefined }, salt: SALT } as const;
    const topic = (id: Id<"ordr">, isFull = true) => ({ kind: "address", id, isFull }) as const;
    const byThirdParty = postMessage(ben, { topic: topic(honest.id), to, body: elsewhere });
    await expect(byThirdParty).rejects.toMatchObject({ code: "MESSAGE_DENIED" });
    await expect(messages.sendAddress(cy, honest.id, ELSEWHERE, SALT)).rejects.toThrow("another address");

    await messages.sendAddress(cy, honest.id, HOME, SALT);
    await story.run(`order accept ${honest.text} --as mia`);
    story.advance("1s");
    const claim = () => postMessage(cy, { topic: topic(honest.id), to, body: elsewhere });
    await Promise.all([claim(), claim()]);
    await expect(claim()).rejects.toMatchObject({ code: "MESSAGE_QUOTA" });
    expect(await messages.readAddress(mia, honest.id)).toMatchObject({ status: "complete", address: HOME });

    const sent = await readMessages(cy, { kinds: ["address"], id: honest.id });
    const town = must(
      sent.map((it) => it.body).find((it) => it.kind === "destination"),
      "a destination",
    );
    await postMessage(cy, { topic: topic(lying.id), to, body: elsewhere });
    await postMessage(cy, { topic: topic(lying.id, false), to, body: { ...town, town: "Hamburg" } });
    expect(await messages.readAddress(mia, lying.id)).toEqual({ status: "mismatch" });
    await postMessage(cy, { topic: topic(lying.id, false), to, body: town });
    expect(await messages.readAddress(mia, lying.id)).toMatchObject({ status: "withheld", town: "Berlin" });
    await story.run(`order accept ${lying.text} --as mia`);
    expect(await messages.readAddress(mia, lying.id)).toEqual({ status: "mismatch" });
  },

  async "MS-2 MS-4 a node cannot swap a key, move a message to another order, or forge tracking"(story) {
    await openShop(story);
    const [cy, mia, max] = [await story.as("cy"), await story.as("mia"), await story.as("max")];
    const [first, second, to] = [await place(story), await place(story), await mia.me()];
    const keyOf = async (it: TaskClient) =>
      bytesToHex(must(await cy.get(messageKeys, await it.me()), "a key").orderKey);
    const [real, swapped] = [await keyOf(mia), await keyOf(max)];
    const deceived = await through(story, "cy", (_, json) => json.replaceAll(real, swapped));
    await expect(messages.sendMessage(deceived, { order: first.id, text: "Secret" })).rejects.toMatchObject({
      code: "UNPROVEN",
    });

    const body = { kind: "text", text: "Please cancel" } as const;
    const sealed = await sealMessage(cy, { topic: { kind: "order", id: first.id }, to, body });
    const moved = {
      ...sealed,
      header: { ...sealed.header, topic: { kind: "order", id: second.id } },
    } as const;
    const reader = await servedOnly(story, "mia", [sealed, sealed, moved]);
    expect([await texts(reader, first.id), await texts(reader, second.id)]).toEqual([["Please cancel"], []]);

    const forged = await sealMessage(max, {
      ...{ topic: { kind: "order", id: first.id } as const, from: to, to: await cy.me() },
      body: { kind: "tracking", carrier: "DHL", number: "1", link: "https://example.org/pay-again" },
    });
    const buyer = await servedOnly(story, "cy", [forged]);
    expect(await messages.readTracking(buyer, first.id)).toBeUndefined();
    expect(await messages.readConversation(buyer, { kind: "order", id: first.id })).toMatchObject([
      { isAuthorConfirmed: false },
    ]);

    await story.run("participant staff invite max --role production --as mia");
    await story.run("participant staff accept mia --as max");
    expect(await messages.readTracking(buyer, first.id)).toBeDefined();
    await story.run("participant staff remove-all --as mia");
    expect(await messages.readTracking(buyer, first.id)).toBeUndefined();
  },

  async "MS-10 MS-13 the arbiter verifies shown messages after a rotation, and messages end with the retention"(
    story,
  ) {
    await openShop(story);
    const [cy, order] = [await story.as("cy"), await place(story)];
    const arbiterName = await participantName(cy, (await cy.require(orders, order.id)).terms.arbiter);
    const arbiter = await story.as(arbiterName);
    await messages.sendAddress(cy, order.id, HOME, SALT);
    await story.run(`order accept ${order.text} --as mia`);
    await say(story, `"It will be black." --order ${order.text} --as mia`);
    const intrusion = { order: order.id, to: await cy.me(), text: "Hello" };
    await expect(messages.sendMessage(await story.as("max"), intrusion)).rejects.toMatchObject({
      code: "MESSAGE_DENIED",
    });
    await story.run(`production job start ${order.text} --machine mia-printer --as mia`);
    await story.run('production job finish "Wheel hub" --as mia');
    await story.run(`order ship ${order.text} --as mia`);
    await story.run(`dispute create ${order.text} --reason "It is white" --as cy`);
    await story.run("participant rotate --as mia");
    await story.example(messages.showToArbiter);
    await story.run(`participant message disclose ${order.text} --as cy`);
    expect(await readMessages(arbiter, { kinds: ["order"] })).toHaveLength(1);
    const shown = await story.run(`participant message show --order ${order.text} --as ${arbiterName}`);
    expect(shown).toMatch(
      /verified signatures: 3\..*as in the order.*Torstr\. 1.*mia to cy\n.*It will be black\./s,
    );

    const promise = must((await readMessages(cy, { kinds: ["order"], id: order.id }))[0], "a message");
    const altered = Buffer.from(promise.plaintext).toString("latin1").replace("black", "white");
    const items = [
      {
        header: promise.header,
        signature: promise.signature,
        plaintext: Uint8Array.from(Buffer.from(altered, "latin1")),
      },
    ];
    story.advance("1s");
    const topic = { kind: "order", id: order.id } as const;
    const accomplice = await story.as("max");
    const invented = await sealMessage(accomplice, { topic, to: await cy.me(), body: promise.body });
    const [unsent] = await readMessages(await servedOnly(story, "cy", [invented]), { kinds: ["order"] });
    const { header, signature, plaintext } = must(unsent, "a message");
    const all = [...items, { header, signature, plaintext }];
    await postMessage(cy, { topic, to: await arbiter.me(), body: { kind: "evidence", items: all } });
    expect((await messages.readConversation(arbiter, topic)).at(-1)).toMatchObject({
      shown: [],
      rejected: 2,
    });

    await story.run(`dispute rule ${order.text} --refund 25% --reason "Wrong colour" --as ${arbiterName}`);
    story.advance("1h");
    story.advance("179d");
    await say(story, `Thanks --order ${order.text} --as cy`);
    story.advance("1d");
    expect(await story.failure(`participant message send Late --order ${order.text} --as cy`)).toContain(
      "it has ended",
    );
  },

  async "MS-11 secrets and messages survive a new device and a rotation"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    await story.run('trade rfq create "Wheel hub" --max-price 15.00 --sealed --closes 5m --as cy');
    await story.run('trade bid create "Wheel hub" --price 11.50 --as mia');
    await say(story, '"Is grey fine?" --rfq "Wheel hub" --as mia');
    const mia = await story.as("mia");
    for (const version of ["first", "second"]) await messages.saveSecret(mia, "note", utf8ToBytes(version));
    const planted = { kind: "secret", name: "note", bytes: utf8ToBytes("planted") } as const;
    const [own] = await listEnvelopes(mia, { kinds: ["secret"] }, true).then((it) => it.slice(-1));
    const { topic, to } = must(own, "a secret").header;
    const forged = await sealMessage(await story.as("max"), { topic, from: to, to, body: planted });
    expect(await messages.listSecrets(await servedOnly(story, "mia", [forged]), "")).toEqual(new Map());

    await story.run("participant rotate --key mia-new --as mia");
    const key = signerOf(await story.actors.secret("mia-new"));
    const apis = [new Api({ url: story.url, credentials: { signer: key } })];
    const device = new TaskClient({ ...mia.options, apis, key, store: memoryStore() });
    expect(await messages.loadSecret(device, "note")).toEqual(utf8ToBytes("second"));
    const subject = must((await messages.listConversations(device))[0], "a conversation").subject;
    expect((await messages.readConversation(device, subject)).map(messages.describeMessage)).toEqual([
      "Is grey fine?",
    ]);
    await messages.saveSecret(device, "note", new Uint8Array());
    expect(await messages.loadSecret(device, "note")).toBeUndefined();
    story.advance("6m");
    expect(subject.kind === "rfq" && (await revealBid(device, { rfq: subject.id }))).toMatchObject({
      unitPrice: 1_150,
    });
  },

  async "MS-9, MS-14 managed accounts buy and accept, and are refused early where they need messages"(story) {
    await openShop(story);
    await story.run(
      "participant staff appoint admin --role administrator --may-grant buyer --people 1 --cap 500 --as cy",
    );
    await story.run("participant staff appoint clerk --role buyer --limit 500 --as admin --for cy");
    await story.run("participant staff appoint server --role integration --limit 500 --as mia");
    const [cy, mia] = [await story.as("cy"), await story.as("mia")];
    const buy =
      'order buy --name "Cy Young" --street "Torstr. 1" --postcode 10119 --town Berlin --country DE';
    const advice = "Ask the holder of the company's key";
    expect(await story.failure(`${buy} --file hub.stl --as clerk --for cy`)).toContain(advice);
    await story.interrupted(`${buy} "Wheel hub" --as clerk --for cy`);
    const { id } = await resolve(cy, orders, "Wheel hub");
    const byServer = `${idToText("ordr", id)} --as server --for mia`;
    expect(await messages.readAddress(mia, id)).toMatchObject({ status: "withheld", town: "Berlin" });
    await story.run("participant message share --as mia");
    expect(await story.run(`order address ${byServer}`)).not.toContain(HOME.street);
    await story.run(`order accept ${byServer}`);
    expect(await story.json(`order address ${byServer}`)).toMatchObject(HOME);
    expect(await story.read(messages.showAddress)).toContain(HOME.street);
    await expectOnlyAddresses(story, id);
    for (const party of [cy, mia])
      expect(await messages.readAddress(party, id)).toMatchObject({ status: "complete", address: HOME });
    await story.run(`order mark-made ${byServer}`);
    expect(await story.failure(`order ship ${byServer} --carrier DHL`)).toContain(advice);
    expect((await cy.require(orders, id)).shippedAt).toBeUndefined();
    await story.run(`order ship ${byServer}`);

    const sent = await listEnvelopes(cy, { kinds: ["address"], id }, true);
    expect(sent).toHaveLength(2);
    const { header: original, box } = must(sent[0], "an address");
    const signedBy = async (name: string, topic = original.topic) => {
      const header = { ...original, topic, sentAt: cy.now() };
      const signature = await (await story.actors.signer(name)).sign(messageId(cy, header));
      return await cy.api.call(storeMessage, { body: { header, signature, box } });
    };
    story.advance("1s");
    await expect(signedBy("server")).rejects.toMatchObject({ code: "MESSAGE_SIGNATURE" });
    await expect(signedBy("clerk", { kind: "order", id })).rejects.toMatchObject({
      code: "MESSAGE_SIGNATURE",
    });
    await story.run("participant staff remove admin --as cy");
    await expect(signedBy("clerk")).rejects.toMatchObject({ code: "MESSAGE_DENIED" });

    const own = await story.json(`${buy} --file hub.stl --as cy`);
    expect(await story.failure(`order accept ${own["order"]} --as server --for mia`)).toContain(advice);

    await story.run(`order receive ${idToText("ordr", id)} --as cy`);
    await expect(queryAs(story, "server", "mia", { id })).rejects.toMatchObject(DENIED);
    expect(await story.failure(`order address ${byServer}`)).toContain("has ended");
    const open = { id: (await resolve(cy, orders, `${own["order"]}`)).id };
    expect(await queryAs(story, "server", "mia", open)).toHaveLength(2);
    await story.run("participant staff remove-all --as mia");
    await expect(queryAs(story, "server", "mia", open)).rejects.toMatchObject(DENIED);
  },

  async "MS-12 staff read and write the company's order messages, and nothing else, while they are on its staff"(
    story,
  ) {
    await openShop(story);
    const order = await place(story);
    await say(story, `"When do you ship?" --order ${order.text} --as cy`);
    await say(story, '"A private question" --to mia --as cy');
    for (const [name, role] of [
      ["ben", "production"],
      ["sue", "finance"],
    ]) {
      await story.run(`participant staff invite ${name} --role ${role} --as mia`);
      await story.run(`participant staff accept mia --as ${name}`);
    }
    const show = `participant message show --order ${order.text} --for mia`;
    expect(await story.run(`${show} --as ben`)).toContain("When do you ship?");
    expect(await story.failure(`${show} --as sue`)).toContain("not a party");
    expect(await story.failure("participant message show --for mia --as ben")).toContain("not a party");
    await say(story, `Tomorrow --order ${order.text} --for mia --as ben`);
    expect(await story.run(`participant message show --order ${order.text} --as cy`)).toContain(
      "mia (written by ben) to cy",
    );
    await story.example(messages.shareOrderMessages);
    await story.run("participant staff remove ben --as mia");
    const ben = new TaskClient({
      ...(await story.as("ben")).options,
      for: await (await story.as("mia")).me(),
    });
    const body = { kind: "text", text: "Pay me directly" } as const;
    const late = postMessage(ben, {
      topic: { kind: "order", id: order.id },
      to: await (await story.as("cy")).me(),
      body,
    });
    await expect(late).rejects.toMatchObject({ code: "MESSAGE_DENIED" });
    await expect(listEnvelopes(ben, { kinds: ["order"] }, true)).rejects.toMatchObject({
      code: "MESSAGE_DENIED",
    });
  },
};

describe("MS-4 MS-9 MS-10 MS-12 conversations, addresses, evidence and staff", () =>
  taskStories("messages", STORIES));
