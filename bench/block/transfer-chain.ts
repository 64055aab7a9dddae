/** Produces blocks of single transfers between the accounts of a state. */

import { Amount, addNanos, Duration, must, type Nanos, type Prng, SECOND, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { envelopeSchema, registry, signTransaction } from "@touchmark/state";
import { type InitialState, now, type ProducedChain, Producer, withExecutor } from "./produced-chain.ts";

const TRANSFERS_PER_BLOCK = 200;
/** Replay records therefore start to expire during the warm-up, as they do on a node that has run for a while. */
const BLOCK_GAP = Duration.of(SECOND);
const VALID_FOR = Duration.of(30n * SECOND);
const envelope = envelopeSchema(registry);

/** The senders take turns, and pay random accounts. */
export function produceTransfers(initial: InitialState, blocks: number, prng: Prng): Promise<ProducedChain> {
  const { accounts, network } = initial;
  const { chainId } = network.genesis;

  const sign = (turn: number, at: Nanos) => {
    const sender = turn % accounts.senders.length;
    // An account cannot pay itself.
    const distance = 1 + prng.below(accounts.accounts - 1);
    const to = accounts.idAt((accounts.accountOfSender(sender) + distance) % accounts.accounts);
    const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1) } as const];
    const body = { chainId, for: undefined, at, validUntil: addNanos(at, VALID_FOR), ops };
    const bytes = signTransaction(
      envelope,
      nativeHasher,
      must(accounts.senders.at(sender), "a sender"),
      body,
    );
    return { txid: toTxid(nativeHasher.sha256(bytes)), bytes };
  };

  return withExecutor(initial, (executor) => {
    const producer = new Producer(executor);
    let time = now();
    for (let block = 0; block < blocks; block++) {
      const first = block * TRANSFERS_PER_BLOCK;
      const transfers = Array.from({ length: TRANSFERS_PER_BLOCK }, (_, at) => sign(first + at, time));
      producer.add(transfers, time);
      time = addNanos(time, BLOCK_GAP);
    }
    return { initial, setup: [], blocks: producer.takeBlocks() };
  });
}
