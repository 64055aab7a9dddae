import type { Chain, Committee, MessageOf, ValidatorIndex } from "@touchmark/consensus";
import { bytesToKey, type Digest, decode, isRejection } from "@touchmark/core";
import { type IdentifiedValue, valueSchema } from "./blocks.ts";

/**
 * The `view` of a message is its round. The body of a `proposal` or a `value` is an encoded `Value`. The body
 * of a `prevote` or a `precommit` is the id of a value, or empty for "nil". A message can have many signers.
 */
export type Custom = MessageOf<"custom">;
export type Step = "proposal" | "prevote" | "precommit";

export interface KnownValue extends IdentifiedValue {
  /** The `value` message that carries it. */
  readonly message: Custom;
}

/** Later rounds are not stored, so that a Byzantine validator cannot fill the memory. */
const ROUNDS_AHEAD_MAX = 4;
/** Two different messages of one validator are stored per step, because either may complete a quorum. */
const VERSIONS_MAX = 2;

/** The messages of one height. Equal votes are merged into one message. */
export class Votes {
  private readonly chain: Chain;
  private readonly committee: Committee;
  private readonly merged = new Map<string, Custom>();
  private readonly values = new Map<string, KnownValue>();
  private readonly highestRounds = new Map<ValidatorIndex, number>();
  private readonly finals = new Map<ValidatorIndex, MessageOf<"final">>();

  constructor(chain: Chain, committee: Committee) {
    this.chain = chain;
    this.committee = committee;
  }

  get all(): readonly Custom[] {
    return [...this.merged.values()];
  }

  /** The highest round that f + 1 validators have reached, and so at least one correct validator. */
  get joinedRound(): number {
    return [...this.highestRounds.values()].sort((a, b) => b - a)[this.committee.f] ?? 0;
  }

  add(message: Custom, currentRound: number): void {
    const { name, view, height, body, signers } = message;
    if (name !== "proposal" && name !== "prevote" && name !== "precommit") return;
    for (const { validator } of signers)
      this.highestRounds.set(validator, Math.max(view, this.highestRounds.get(validator) ?? 0));
    const isQuorum = this.isQuorum(message);
    if (view > currentRound + ROUNDS_AHEAD_MAX && !isQuorum) return;
    const key = `${name} ${view} ${bytesToKey(body)}`;
    const known = this.merged.get(key)?.signers ?? [];
    const others = this.at(name, view).flatMap((it) => it.signers);
    const added = signers.filter(
      ({ validator }) =>
        !known.some((it) => it.validator === validator) &&
        (name !== "proposal" || validator === this.committee.leaderOf(height + view)) &&
        (isQuorum || others.filter((it) => it.validator === validator).length < VERSIONS_MAX),
    );
    if (added.length === 0) return;
    this.merged.set(key, {
      ...message,
      signers: [...known, ...added].sort((a, b) => a.validator - b.validator),
    });
    if (name === "proposal") this.addValue(message);
  }

  /** The id depends only on the body, so a value needs no signature. */
  idOf({ body }: Custom): Digest {
    return this.chain.hasher.sha256(body);
  }

  addValue(message: Custom): void {
    const [id, value] = [this.idOf(message), decode(valueSchema, message.body)];
    if (!isRejection(value))
      this.values.set(bytesToKey(id), { id, value, message: { ...message, name: "value", signers: [] } });
  }

  valueOf(id: Uint8Array): KnownValue | undefined {
    return this.values.get(bytesToKey(id));
  }

  at(step: Step, round: number): readonly Custom[] {
    return this.all.filter((it) => it.name === step && it.view === round);
  }

  isQuorum({ signers }: Custom): boolean {
    return signers.length >= this.committee.quorum;
  }

  /** Whether a quorum has voted in this step, for any values. */
  hasVoted(step: Step, round: number): boolean {
    const voters = this.at(step, round).flatMap((it) => it.signers.map(({ validator }) => validator));
    return new Set(voters).size >= this.committee.quorum;
  }

  /** The quorum of the highest round that voted for a value. */
  latestQuorum(step: Step): Custom | undefined {
    const quorums = this.all.filter((it) => it.name === step && it.body.length > 0 && this.isQuorum(it));
    return quorums.sort((a, b) => b.view - a.view)[0];
  }

  /** A FINAL with a view signs another digest (P-11), so its signature would make the certificate invalid. */
  addFinal(message: MessageOf<"final">): void {
    if (message.view === undefined) this.finals.set(message.validator, message);
  }

  get finalVotes(): readonly MessageOf<"final">[] {
    return [...this.finals.values()].sort((a, b) => a.validator - b.validator);
  }
}
