/** H-22: a channel that has run without a company may already have lost its pool, so joining it is a term. */

import { Api, ClientError, InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, must } from "@touchmark/core";
import { channelValidators, storeKey } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { channelGenesisOf, claimChannelValidator, joinChannel } from "@touchmark/tasks/internal/channels";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import {
  FOUR_MEMBERS,
  START_BALANCE,
  startMainChain,
  TestChannel,
} from "../../support/channels/linked-chains.ts";
import { type MemoryChain, NATIVE_CRYPTO, participant, signerNamed } from "../../support/memory-chain.ts";

const SENT = new Error("the transaction was executed by the test");

let main: MemoryChain;

beforeEach(() => {
  main = startMainChain();
  vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });
});

afterEach(() => void vi.useRealTimers());

interface JoinOptions {
  readonly acceptTerms?: string | undefined;
  readonly keyName?: string;
  readonly isGuest?: boolean;
}

function clientOf(name: string, acceptTerms?: string): TaskClient {
  main.block();
  vi.setSystemTime(main.clock.nowMs);

  const api = new Api({ url: "http://127.0.0.1:1" });
  vi.spyOn(api, "proof").mockImplementation((key) => main.proof(key));
  vi.spyOn(api, "setChanges").mockImplementation((from) => main.setChanges(from));
  return new TaskClient({
    apis: [api],
    trusted: main.trusted,
    crypto: NATIVE_CRYPTO,
    key: signerNamed(name),
    acceptTerms,
    review: ({ ops }) => {
      main.run(name, ...ops);
      return Promise.reject(SENT);
    },
  });
}

/** Returns "ok", or the error's code and advice. */
async function resultOf(attempt: Promise<unknown>) {
  try {
    await attempt;
  } catch (error) {
    if (error instanceof ClientError || error instanceof InputError) {
      return { code: error.code, advice: error.advice };
    }
    if (error !== SENT) throw error;
  }
  return { code: "ok", advice: "" };
}

const genesisOf = ({ chain }: TestChannel) => must(channelGenesisOf(chain.genesis), "a channel genesis");

/** Joins as a script does, without a person to confirm. */
function join(channel: TestChannel, name: string, options: JoinOptions = {}) {
  const { acceptTerms, keyName = `${name}/${channel.name}`, isGuest = false } = options;
  const validator = isGuest ? undefined : signerNamed(keyName);
  return resultOf(joinChannel(clientOf(name, acceptTerms), { genesis: genesisOf(channel), validator }));
}

function replaceKey(channel: TestChannel, name: string, acceptTerms?: string) {
  const validator = signerNamed(`${name}/second`);
  return resultOf(claimChannelValidator(clientOf(name, acceptTerms), genesisOf(channel), validator));
}

const termsIn = (advice: string) => /acceptTerms (\w+)/.exec(advice)?.[1];
const label = (name: string) => `${name} (${shortId("acct", main.id(name))})`;

function hasClaimedKey(channel: TestChannel, name: string): boolean {
  const validator = signerNamed(`${name}/${channel.name}`).publicKey;
  return main.get(channelValidators, { channel: channel.id, validator }) !== undefined;
}

test("H-22 a company that the creator left out of the genesis signs nothing until it accepts the channel's past", async () => {
  const channel = TestChannel.open(main, { members: ["acme"] });

  const { code, advice } = await join(channel, "bolt");

  expect(code).toBe("TERMS_REQUIRED");
  expect(advice).toContain("WARNING: this channel has run without you");
  expect(advice).toContain(`Founded by: ${label("acme")}\n`);
  expect(advice).toContain("Former members: none");
  expect(hasClaimedKey(channel, "bolt")).toBe(false);
});

test("H-22 companies that the creator listed as guests are no founders, and are warned when they bring a node", async () => {
  const channel = TestChannel.open(main, {
    members: ["acme"],
    plan: (it) => ({ ...it, participants: [...it.participants, participant("bolt"), participant("cast")] }),
  });

  const { code, advice } = await join(channel, "bolt");

  expect(code).toBe("TERMS_REQUIRED");
  expect(advice).toContain(`Founded by: ${label("acme")}\n`);
  expect((await join(channel, "cast", { isGuest: true })).code).toBe("ok");
});

test("H-22 a company that has never been a member cannot join by replacing a validator key", async () => {
  const channel = TestChannel.open(main, { members: ["acme"] });

  expect((await replaceKey(channel, "bolt")).advice).toContain("invitation");
  expect((await replaceKey(channel, "acme")).code).toBe("ok");
});

test("H-22 the terms name a member that came and went, and a removal changes them", async () => {
  const channel = TestChannel.open(main, { members: ["acme"] });
  channel.addMember("echo");
  channel.anchor();
  const acceptTerms = termsIn((await join(channel, "bolt")).advice);

  channel.removeMember("echo");
  channel.anchor();
  const { code, advice } = await join(channel, "bolt", { acceptTerms });

  expect(code).toBe("TERMS_CHANGED");
  expect(advice).toContain(`Former members: ${label("echo")}\n`);
});

test("H-22 a node cannot hide a founder with a proof from before the channel opened", async () => {
  const channel = new TestChannel(main, { members: ["acme", "echo"] });
  main.run("acme", op("channel.register", { registration: channel.registration }), channel.joinOp("acme"));
  const claim = { channel: channel.id, validator: signerNamed("echo/supply").publicKey };
  const claimKey = storeKey(channelValidators, claim);
  const absence = await main.proof(claimKey);
  main.run("echo", channel.joinOp("echo"));

  const proof = main.proof.bind(main);
  vi.spyOn(main, "proof").mockImplementation(async (key) =>
    equalBytes(key, claimKey) ? absence : proof(key),
  );

  expect((await join(channel, "bolt")).code).toBe("STALE");
});

test("H-22 a removed founder is warned when it returns", async () => {
  const channel = TestChannel.open(main, { members: FOUR_MEMBERS });
  channel.removeMember("bolt");
  channel.anchor();

  expect((await join(channel, "bolt", { keyName: "bolt/second" })).code).toBe("TERMS_REQUIRED");
});

test("H-22 a removed founder that replaces a validator key claims it only after accepting the channel's past", async () => {
  const channel = TestChannel.open(main, { members: FOUR_MEMBERS });
  channel.removeMember("bolt");
  channel.anchor();

  const { code, advice } = await replaceKey(channel, "bolt");

  expect(code).toBe("TERMS_REQUIRED");
  expect(advice).toContain("WARNING: this channel has run without you");
  expect((await replaceKey(channel, "bolt", termsIn(advice))).code).toBe("ok");
});

test("H-22 a removed founder that joins with its old key is warned that it needs a new one", async () => {
  const channel = TestChannel.open(main, { members: FOUR_MEMBERS });
  channel.removeMember("bolt");
  channel.anchor();
  const warn = vi.spyOn(TaskClient.prototype, "warn");
  onTestFinished(() => warn.mockRestore());

  await join(channel, "acme");
  expect(warn).not.toHaveBeenCalledWith(expect.stringContaining("node a new key"));
  await join(channel, "bolt");
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("node a new key"));
});

test("H-22 a founder replaces its node without terms", async () => {
  const channel = TestChannel.open(main);

  expect((await join(channel, "bolt", { keyName: "bolt/second" })).code).toBe("ok");
});

test("H-22 a later member accepts the terms once, deposits, withdraws and replaces its node", async () => {
  const channel = TestChannel.open(main, { members: FOUR_MEMBERS });
  channel.deliverDeposit(channel.deposit("acme", 500));
  channel.chain.pass(channel.additionOf("echo"));

  const acceptTerms = termsIn((await join(channel, "echo")).advice);
  expect((await join(channel, "echo", { acceptTerms })).code).toBe("ok");
  expect((await join(channel, "echo")).code).toBe("ok");
  channel.chain.activateValidator("echo", "echo/supply");
  channel.anchor();

  channel.deliverDeposit(channel.deposit("echo", 300));
  channel.deliverWithdrawal(channel.withdraw("echo", 300));
  expect([main.balance("echo"), channel.pool()]).toEqual([START_BALANCE, 500]);
  expect((await join(channel, "echo", { keyName: "echo/second" })).code).toBe("ok");
});
