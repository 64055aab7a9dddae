import type { Block, FinalityCertificate, OrderedTransaction } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { nameOfBytes } from "./helpers.ts";
import type { Property, PropertyName } from "./property.ts";
import type { RunLog } from "./run-log.ts";

interface DeliveryCursor {
  height: number;
  /** Nothing has been delivered since the last start. */
  isFresh: boolean;
  /** The first delivery may be at any height, because the host started from a copy of the chain. */
  mayStartAnywhere: boolean;
}

/**
 * The core safety property:
 * - All correct hosts deliver the same block at each height.
 * - Heights are delivered in sequence. A host may repeat heights after a restart, and skips them only by
 *   adopting a snapshot.
 * - Finality certificates for a height agree with each other and with the delivered block.
 * - No correct host halts, because it halts only when it detects a violation.
 */
export class Agreement implements Property {
  readonly name: PropertyName = "agreement";
  readonly kinds: readonly RunEventKind[] = ["started", "halted", "adopted", "delivered", "final"];
  private readonly log: RunLog;
  private readonly cursors = new Map<number, DeliveryCursor>();
  private readonly certificates = new Map<number, FinalityCertificate>();
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    const { host } = event;
    if (this.log.hosts.correct(host) === undefined) return;
    if (event.kind === "started") {
      const height = this.cursors.get(host)?.height ?? 0;
      this.cursors.set(host, {
        height,
        isFresh: true,
        mayStartAnywhere: event.how === "wiped" || event.how === "joiner",
      });
    } else if (event.kind === "adopted") this.adopted(host, event.height);
    else if (event.kind === "halted") this.violations.push(`host ${host} halted: ${event.diagnosis}`);
    else if (event.kind === "delivered") this.delivered(host, event.block);
    else if (event.kind === "final") this.final(host, event.finality);
  }

  private delivered(host: number, block: Block): void {
    this.checkSequence(host, block.height);
    const first = this.log.deliveries.at(block.height);
    if (first === undefined || first.block === block) return;
    const difference = differenceOf(first.block, block);
    if (difference === undefined) return;
    this.violations.push(
      `hosts ${first.host} and ${host} delivered different blocks at height ${block.height}: ${difference}`,
    );
  }

  /** Y-1: a host that adopts a snapshot legitimately skips the heights up to it. */
  private adopted(host: number, height: number): void {
    this.cursors.set(host, { height, isFresh: false, mayStartAnywhere: false });
  }

  private checkSequence(host: number, height: number): void {
    const cursor = this.cursors.get(host);
    if (cursor === undefined) return;
    const isNext = height === cursor.height + 1;
    const isRedelivery = cursor.isFresh && height <= cursor.height && height >= 1;
    if (!isNext && !isRedelivery && !(cursor.isFresh && cursor.mayStartAnywhere)) {
      this.violations.push(`host ${host} delivered height ${height} after ${cursor.height}`);
    }
    cursor.height = height;
    cursor.isFresh = false;
  }

  private final(host: number, finality: FinalityCertificate): void {
    const { height } = finality;
    const known = this.certificates.get(height);
    if (known === undefined) this.certificates.set(height, finality);
    else if (known !== finality) {
      const difference = firstDifference(CERTIFICATE_FIELDS, known, finality);
      if (difference !== undefined) {
        this.violations.push(`certificates of height ${height} differ in ${difference}, one at host ${host}`);
      }
    }
  }

  finish(): readonly string[] {
    const mismatches = [...this.certificates.values()].flatMap((finality) => {
      const block = this.log.deliveries.at(finality.height)?.block;
      const matchesBlock =
        block === undefined ||
        (block.epoch === finality.epoch &&
          equalBytes(block.digest, finality.digest) &&
          equalBytes(block.blockHash, finality.blockHash));
      return matchesBlock
        ? []
        : [`the finality certificate of height ${finality.height} does not match the delivered block`];
    });
    return [...this.violations, ...mismatches];
  }
}

const CERTIFICATE_FIELDS = [
  "epoch",
  "digest",
  "blockHash",
  "stateRoot",
  "validatorsSince",
  "nextValidatorsHash",
  "liveHash",
] as const;
const BLOCK_FIELDS = ["epoch", "digest", "parentBlockHash", "blockHash", "horizon", "timersUntil"] as const;

type Field = Uint8Array | number | bigint | undefined;

function isSame(a: Field, b: Field): boolean {
  return a instanceof Uint8Array && b instanceof Uint8Array ? equalBytes(a, b) : a === b;
}

function firstDifference<Name extends string>(
  names: readonly Name[],
  a: Readonly<Record<Name, Field>>,
  b: Readonly<Record<Name, Field>>,
): Name | undefined {
  return names.find((name) => !isSame(a[name], b[name]));
}

function isSameTransaction(a: OrderedTransaction, b: OrderedTransaction | undefined): boolean {
  return b !== undefined && a.time === b.time && a.expired === b.expired && equalBytes(a.txid, b.txid);
}

function differenceOf(a: Block, b: Block): string | undefined {
  const field = firstDifference(BLOCK_FIELDS, a, b);
  if (field === "digest") return `cuts ${nameOfBytes(a.digest)} and ${nameOfBytes(b.digest)}`;
  if (field !== undefined) return field;
  if (a.transactions.length !== b.transactions.length) return "the number of transactions";
  const at = a.transactions.findIndex((it, i) => !isSameTransaction(it, b.transactions[i]));
  return at < 0 ? undefined : `transaction ${at}`;
}
