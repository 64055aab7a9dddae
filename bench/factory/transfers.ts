/** The baseline of the factory benchmark: transactions with one transfer each. */
import { op, TransactionBuilder } from "@touchmark/client";
import { Amount, Duration, MINUTE } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { type Actors, CURRENCY, giveMoney, listedParticipants } from "@touchmark/devnet";
import { atTurn } from "../figure.ts";
import { sendAll } from "../net/load.ts";
import { FULL_SIZES, preparePeak } from "../net/method.ts";

/** Transfers are signed in rounds, so that none expires on a slow host. */
const ROUND_MAX = 25_000;
const VALID_FOR = Duration.of(4n * MINUTE);
const OUTSTANDING = 1_000;

/** Returns the seconds until all transfers are final, without the time to sign them. */
export async function timeTransfers(actors: Actors, count: number): Promise<number> {
  const { chainId } = actors.devnet;
  const senders = await Promise.all(
    listedParticipants(0).map(async ({ name }) => {
      const signer = nativeSigner(await actors.secret(name));
      return {
        id: actors.account(name),
        builder: new TransactionBuilder({ chainId, signer, validFor: VALID_FOR }),
      };
    }),
  );
  await giveMoney(
    actors,
    senders.map((it) => it.id),
    Amount.of(count),
  );
  const { apis } = (await actors.as("bank")).options;
  const transfer = (number: number) =>
    atTurn(senders, number).builder.build(
      op("pay.transfer", { to: atTurn(senders, number + 1).id, currency: CURRENCY, amount: Amount.of(1) }),
    );
  const prepareBatch = (numbers: readonly number[], turn: number) => {
    const signed = numbers.map(transfer);
    return () => sendAll(atTurn(apis, turn), signed);
  };
  let seconds = 0;
  for (let left = count; left > 0; left -= ROUND_MAX) {
    actors.signal.throwIfAborted();
    const transfers = Math.min(left, ROUND_MAX);
    const peak = preparePeak({ prepareBatch }, { ...FULL_SIZES, transfers, outstanding: OUTSTANDING });
    seconds += transfers / (await peak());
  }
  return seconds;
}
