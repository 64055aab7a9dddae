/** A quorum delivers forged withdrawals, so that their markers acknowledge real ones with the same numbers. */
import { Api, InputError, op } from "@touchmark/client";
import { Amount, DAY, must } from "@touchmark/core";
import { CLAIM_LAG_MAX, isEvent, type Op, PENDING_TRANSFERS_MAX, type TransferKey } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { linkClients, withdrawFromChannel } from "@touchmark/tasks/channels";
import { afterEach, expect, test, vi } from "vitest";
import { acknowledgeOp, claimOp, receiveOp } from "../../support/channels/cross-chain-ops.ts";
import { ForgedState, pendingEntry } from "../../support/channels/forged-state.ts";
import { START_BALANCE, startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import { type MemoryChain, NATIVE_CRYPTO, signerNamed } from "../../support/memory-chain.ts";

const MEMBER = "cast";
const AMOUNT = 500;

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function plantMarker({ main, chain, id }: TestChannel, seq: number, payee = "bolt", amount = 0): void {
  const key = { channel: id, seq };
  const entries = [pendingEntry(main, key, payee, amount)];
  for (const height of [1, 1 + CLAIM_LAG_MAX]) {
    main.run("bolt", receiveOp(new ForgedState(chain, entries, { height }), key));
  }
}

/** The two founders plant markers for these numbers. Then MEMBER joins and deposits. */
function channelWithMarkers(...numbers: readonly number[]): TestChannel {
  const supply = TestChannel.open(startMainChain(), { members: ["acme", "bolt"] });
  for (const seq of numbers) plantMarker(supply, seq);

  supply.addMember(MEMBER);
  supply.anchor();
  for (const name of ["acme", MEMBER]) supply.deliverDeposit(supply.deposit(name, AMOUNT));
  return supply;
}

/** A client that declines to relay, so that the test decides what happens to the withdrawal. */
function clientOf(chain: MemoryChain): TaskClient {
  const api = new Api({ url: "http://127.0.0.1:1" });
  vi.spyOn(api, "proof").mockImplementation((key) => chain.proof(key));
  vi.spyOn(api, "proofs").mockImplementation((keys) => chain.proofs(keys));
  vi.spyOn(api, "setChanges").mockImplementation((from) => chain.setChanges(from));

  return new TaskClient({
    apis: [api],
    trusted: chain.trusted,
    crypto: NATIVE_CRYPTO,
    key: signerNamed(MEMBER),
    timeoutMs: -1,
    confirm: () => Promise.resolve(true),
    review: () => Promise.reject(new InputError("declined", "Nothing was sent.", "CANCELLED")),
  });
}

interface Hooks {
  /** Runs after the task's checks. */
  readonly beforeSending?: () => void;
  readonly afterSending?: (key: TransferKey) => void;
}

/** Runs the task of MEMBER. */
function withdraw({ main, chain, id }: TestChannel, { beforeSending, afterSending }: Hooks = {}) {
  const submitOnly = async (build: () => Promise<() => Op>) => {
    const finish = await build();
    beforeSending?.();

    const { events } = chain.run(MEMBER, finish());
    const sent = must(
      events.find((it) => isEvent(it, "channel.transferSent")),
      "the withdrawal's event",
    );
    afterSending?.({ channel: id, seq: sent.seq });
    return { event: () => sent };
  };
  vi.spyOn(TaskClient.prototype, "run").mockImplementationOnce((_name, _input, body) =>
    Reflect.apply(body, undefined, [{ submitOnly }]),
  );
  vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });

  const client = linkClients({ main: clientOf(main), channel: clientOf(chain) });
  return withdrawFromChannel(client, { channel: id, currency: "EUR", amount: Amount.of(AMOUNT) });
}

test.each([
  ["the next number", 1],
  ["a number that it gets if the founders withdraw first", 2 * PENDING_TRANSFERS_MAX + 1],
])("H-21 no withdrawal is sent if the main chain has a marker for %s", async (_, seq) => {
  const supply = channelWithMarkers(seq);

  await expect(withdraw(supply)).rejects.toMatchObject({ code: "UNDELIVERABLE" });

  expect(supply.chain.balance(MEMBER)).toBe(AMOUNT);
});

test("H-21 a paid withdrawal is reported as delivered, whatever markers earlier ones have left", async () => {
  const supply = channelWithMarkers();
  supply.deliverWithdrawal(supply.withdraw("acme", 1));

  const { status } = await withdraw(supply, { afterSending: (key) => supply.deliverWithdrawal(key) });

  expect([status, supply.main.balance(MEMBER)]).toEqual(["DELIVERED", START_BALANCE]);
});

test.each([
  ["pending", false],
  ["acknowledged", true],
])(
  "H-21 a forged marker does not count as the payment of a withdrawal that is %s",
  async (_, isAcknowledged) => {
    const supply = channelWithMarkers();

    const afterSending = (key: TransferKey) => {
      plantMarker(supply, key.seq, MEMBER, 1);
      if (isAcknowledged) supply.chain.run("acme", acknowledgeOp(supply.main, key));
    };

    const { status } = await withdraw(supply, { afterSending });

    expect(status).toBe("UNCONFIRMED");
  },
);

test("H-21 a withdrawal that is delayed until it gets a forged number is reported, and claimed", async () => {
  const checked = 3 * PENDING_TRANSFERS_MAX;
  const supply = channelWithMarkers(checked + 1);
  const { main, chain, id } = supply;
  const beforeSending = () => {
    for (let count = 0; count < checked; count++) supply.deliverWithdrawal(supply.withdraw("acme", 1));
  };

  const { status } = await withdraw(supply, { beforeSending });
  expect([status, main.balance(MEMBER)]).toEqual(["UNCONFIRMED", START_BALANCE - AMOUNT]);

  main.clock.advance(2n * DAY);
  main.run(MEMBER, op("channel.requestClose", { channel: id }));
  main.clock.advance(4n * DAY);
  main.block();
  main.run(MEMBER, claimOp(chain, id));
  main.clock.advance(29n * DAY);
  main.block();
  expect(main.balance(MEMBER)).toBe(START_BALANCE);
});
