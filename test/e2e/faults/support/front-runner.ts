/** A Byzantine validator that acknowledges one client's transaction, but neither timestamps it nor passes it on. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type IncomingTransaction, Mempool } from "@touchmark/consensus";
import {
  binary,
  decode,
  encode,
  equalBytes,
  integer,
  isRejection,
  optional,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";

const ATTACK_FILE = "front-run";
const DELAY_MS_MAX = 60_000;
const KEY_BYTES = 32;
/** Long enough for the other validators to timestamp the attacker's transaction. */
const RELEASE_AFTER_MS = 500;

/** The validator logs this when a client or a follower gives it the victim's transaction. */
export const HOLDING = "holding the victim's transaction";

const attackSchema = tuple({
  victim: txidSchema,
  /** The validator sends this `delayMs` after it first sees the victim's transaction, and then releases that. */
  own: optional(
    tuple({
      txid: txidSchema,
      sender: binary(KEY_BYTES),
      body: binary(1, TRANSACTION_BYTES_MAX),
      delayMs: integer(0, DELAY_MS_MAX),
    }),
  ),
});
type Attack = ValueOf<typeof attackSchema>;
type Incoming = IncomingTransaction<Uint8Array>;

/** Sets the next attack of the test node with this home. */
export function planAttack(home: string, attack: Attack): void {
  const path = join(home, ATTACK_FILE);
  writeFileSync(`${path}.new`, encode(attackSchema, attack));
  renameSync(`${path}.new`, path);
}

/** Runs in the node, whose mempool then follows `planAttack`. */
export function enableFrontRunning(home: string): void {
  const path = join(home, ATTACK_FILE);
  const prototype: Mempool<Uint8Array> = Mempool.prototype;
  const { submit, receiveBundle } = prototype;
  let lastVictim: Uint8Array = new Uint8Array();

  /** Starts the attack if one of the transactions is the victim's, and returns that one. */
  function intercept(mempool: Mempool<Uint8Array>, all: readonly Incoming[]): Incoming | undefined {
    if (!existsSync(path)) return undefined;
    const attack = decode(attackSchema, new Uint8Array(readFileSync(path)));
    if (isRejection(attack)) throw new Error(`${path} is malformed`);
    const { own } = attack;
    const victim = all.find((it) => equalBytes(it.txid, attack.victim));
    if (victim === undefined || own === undefined || equalBytes(victim.txid, lastVictim)) return victim;
    lastVictim = victim.txid;
    const send = (it: Incoming) => submit.call(mempool, [it], "", () => undefined);
    const sendOwn = () => {
      send({ ...own, bytes: own.body.length });
      setTimeout(() => send(victim), RELEASE_AFTER_MS);
    };
    if (own.delayMs === 0) sendOwn();
    else setTimeout(sendOwn, own.delayMs);
    return victim;
  }

  prototype.submit = function (transactions, client, onResults) {
    const wellFormed = transactions.filter((it) => typeof it !== "string");
    if (intercept(this, wellFormed) === undefined) return submit.call(this, transactions, client, onResults);
    process.stdout.write(`${HOLDING}\n`);
    onResults(wellFormed.map(({ txid }) => ({ status: "received", txid })));
  };
  prototype.receiveBundle = function (from, transactions) {
    const victim = intercept(this, transactions);
    const others = transactions.filter((it) => it !== victim);
    receiveBundle.call(this, from, others);
  };
}
