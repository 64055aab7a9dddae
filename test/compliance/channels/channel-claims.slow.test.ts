/** A buyer keeps the certificates of a channel's last blocks to itself, so that the seller cannot claim its money. */
import { Api, op } from "@touchmark/client";
import { defaultParams } from "@touchmark/consensus";
import { Amount, DAY } from "@touchmark/core";
import { proveEntry } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { claimChannelPool, linkClients } from "@touchmark/tasks/channels";
import { type RelayChain, Relayer, type RelaySource } from "@touchmark/tasks/internal/channels";
import { afterEach, describe, expect, test, vi } from "vitest";
import { anchorBlockOp, anchorChangesOp, claimOp } from "../../support/channels/cross-chain-ops.ts";
import { START_BALANCE, startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import { codeOf, type MemoryChain, NATIVE_CRYPTO, signerNamed } from "../../support/memory-chain.ts";

const BUYER = "acme";
const SELLER = "bolt";
const PAID = 400;
/** P-2: a validator signs at most this many blocks above its last final one. */
const { window: WINDOW } = defaultParams(2);
const SENT = new Error("the transaction was executed by the test");

afterEach(() => void vi.useRealTimers());

/** A node that gets no certificate after the chain's current block. */
function stalledNode(chain: MemoryChain): RelaySource {
  const { head, commitment, reader } = chain.state.pin();
  const finality = chain.certificate;
  const items = [...chain.changes];
  const prove = (key: Uint8Array) => ({
    key,
    height: head.height,
    stateRoot: head.root,
    finality,
    ...proveEntry(commitment, reader, key),
  });

  return {
    url: chain.url,
    proof: (key) => Promise.resolve(prove(key)),
    proofs: (keys) => Promise.resolve(keys.map(prove)),
    setChanges: (from) => Promise.resolve({ items: items.slice(from) }),
    finality: () => Promise.resolve(undefined),
  };
}

function paidChannel(): TestChannel {
  const supply = TestChannel.open(startMainChain(), { members: [BUYER, SELLER] });
  const { chain } = supply;
  supply.deliverDeposit(supply.deposit(BUYER, 500));
  supply.anchor();
  chain.run(BUYER, op("pay.transfer", { to: chain.id(SELLER), currency: "EUR", amount: Amount.of(PAID) }));
  return supply;
}

function anchorAfter({ main, chain, id }: TestChannel, blocks: number): void {
  for (let count = 0; count < blocks; count++) chain.block();
  main.run(BUYER, anchorBlockOp(chain, id));
}

function anchorNewKey({ main, chain, id }: TestChannel): void {
  chain.rotateValidator(BUYER, `${BUYER}/second`);
  main.run(BUYER, anchorChangesOp(chain.changes, id));
}

function closeByTimeout({ main, id }: TestChannel): void {
  main.clock.advance(2n * DAY);
  main.run(SELLER, op("channel.requestClose", { channel: id }));
  main.clock.advance(4n * DAY);
  main.block();
}

/** The arbiter stays silent. */
function sellersPayout({ main }: TestChannel): number {
  main.clock.advance(29n * DAY);
  main.block();
  return main.balance(SELLER) - START_BALANCE;
}

function sellersClient(chain: MemoryChain, node: RelaySource): TaskClient {
  const api = new Api({ url: "http://127.0.0.1:1" });
  vi.spyOn(api, "proof").mockImplementation((key) => node.proof(key));
  vi.spyOn(api, "proofs").mockImplementation((keys) => node.proofs(keys));
  vi.spyOn(api, "setChanges").mockImplementation((from) => node.setChanges(from));

  return new TaskClient({
    apis: [api],
    trusted: chain.trusted,
    crypto: NATIVE_CRYPTO,
    key: signerNamed(SELLER),
    confirm: () => Promise.resolve(true),
    review: ({ ops }) => {
      chain.run(SELLER, ...ops);
      return Promise.reject(SENT);
    },
  });
}

async function claimWithTask({ main, chain, id }: TestChannel, node: RelaySource): Promise<void> {
  vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });
  const client = linkClients({ main: sellersClient(main, main), channel: sellersClient(chain, node) });

  await claimChannelPool(client, { channel: id }).catch((error: unknown) => {
    if (error !== SENT) throw error;
  });
}

async function claimWithRelayer({ main, chain, id }: TestChannel, node: RelaySource): Promise<void> {
  const connect = (to: MemoryChain, source: RelaySource): RelayChain => ({
    source,
    light: to.lightClient(),
    send: (operation) => Promise.resolve(to.send(SELLER, operation).refusal?.code),
  });
  const chains = { main: connect(main, main), channel: connect(chain, node) };

  await new Relayer({
    id,
    ...chains,
    crypto: NATIVE_CRYPTO,
    now: () => main.clock.now,
    claims: true,
  }).round();
}

const ATTACKS: Readonly<Record<string, (supply: TestChannel) => void>> = {
  "anchors no later block": ({ chain }) => void chain.block(),
  "anchors the next block": (supply) => anchorAfter(supply, 1),
  "anchors the last block that the seller can have signed": (supply) => anchorAfter(supply, WINDOW),
  "anchors a change of its validator key": anchorNewKey,
  "claims a later block itself": (supply) => {
    anchorAfter(supply, 1);
    closeByTimeout(supply);
    supply.main.run(BUYER, claimOp(supply.chain, supply.id));
  },
};

describe.each([
  ["task", claimWithTask],
  ["relayer", claimWithRelayer],
])("the seller's %s", (_client, claim) => {
  test.each(Object.entries(ATTACKS))("H-17 secures its payment if the buyer %s", async (_, attack) => {
    const supply = paidChannel();
    const node = stalledNode(supply.chain);

    attack(supply);
    if (supply.record.status === "OPEN") closeByTimeout(supply);
    await claim(supply, node);

    expect(sellersPayout(supply)).toBe(PAID);
  });
});

test("H-17 a claim from before the blocks that a member can lack is refused", () => {
  const supply = paidChannel();
  const old = claimOp(supply.chain, supply.id);

  anchorAfter(supply, WINDOW + 1);
  closeByTimeout(supply);

  expect(codeOf(supply.main.send(BUYER, old))).toBe("ANCHOR_NOT_NEW");
});
