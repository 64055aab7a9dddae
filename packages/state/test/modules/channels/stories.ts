/**
 * The story functions for channels. `block()` certifies a block of the other chain. `head()`, `entryProof()`,
 * `absence()` and `entry()` then refer to that block.
 */

import { Amount, type Id, toId, utf8ToBytes } from "@touchmark/core";
import { channelAnchors, readAll, storeKey } from "@touchmark/engine";
import { channelPools, receivedTransfers, sentTransfers } from "../../../src/modules/channels/records.ts";
import { channelJoinDigest } from "../../../src/modules/channels/registration.ts";
import type { StoryDomain } from "../../stories/domain.ts";
import type { Fail } from "../../stories/literals.ts";
import type { Names } from "../../stories/names.ts";
import { mainAccountOf, memberAdditionOf } from "../../support/channel-genesis.ts";
import { type CertifiedBlock, validatorSetOf } from "../../support/foreign-chain.ts";
import type { Ledger } from "../../support/ledger.ts";
import { digestOf, signerOf } from "../../support/parties.ts";
import { channelViolations } from "./invariants.ts";
import { RelayOps } from "./relay-ops.ts";

interface Block extends Partial<CertifiedBlock> {
  readonly proof?: unknown;
  readonly entry?: unknown;
  readonly claim?: Readonly<Record<string, unknown>>;
}

function unitOf(name: string) {
  return { kind: "unit", id: toId("unit", digestOf(name).slice(0, 20)) } as const;
}

class ChannelFunctions {
  private readonly ledger: Ledger;
  private readonly names: Names;
  private last: Block = {};

  constructor(ledger: Ledger, names: Names) {
    this.ledger = ledger;
    this.names = names;
  }

  evaluate(name: string, args: readonly string[], fail: Fail): unknown {
    const [first = "", second = "", ...more] = args;
    const functions: Readonly<Record<string, () => unknown>> = {
      channel: () => this.channel(fail),
      validators: () => validatorSetOf(args),
      /** `joinProof(validator key name, participant)` */
      joinProof: () => {
        const account = this.names.participant(second, fail);
        return signerOf(first).sign(channelJoinDigest(this.ledger.chain, this.channel(fail), account));
      },
      /** In a channel, a member's main-chain account. */
      account: () => mainAccountOf(first),
      addition: () => memberAdditionOf(first),
      handover: () => this.relay(fail).change(args),
      channelUnit: () => unitOf(first),
      block: () => {
        this.last = this.block(Number(first), second, more, fail);
        return this.last.certificate;
      },
      head: () => this.last.head,
      entryProof: () => this.last.proof,
      entry: () => this.last.entry,
      /** `claimed(field of channel.claim)` */
      claimed: () => this.last.claim?.[first],
      absence: () =>
        this.last.prove?.(storeKey(receivedTransfers, { channel: this.channel(fail), seq: Number(first) })),
    };
    return Object.hasOwn(functions, name) ? functions[name]?.() : undefined;
  }

  /** A story has one channel. */
  private channel(fail: Fail): Id<"chan"> {
    const [anchor] = readAll(this.ledger.store, channelAnchors);
    return anchor?.[0] ?? fail("no channel is registered");
  }

  private relay(fail: Fail): RelayOps {
    return new RelayOps(this.ledger.view, this.channel(fail), this.names.now);
  }

  /**
   * `block(height, time)`, optionally followed by the block's one entry: `sent, seq, account, amount, currency,
   * deadline`, or `received, seq`, or `unit, name`, or `closed`, or `paid, payer, payee, amount, currency`.
   */
  private block(height: number, time: string, [kind, ...args]: readonly string[], fail: Fail): Block {
    const [relay, changes] = [this.relay(fail), { height, time: this.names.time(time, fail) }];
    const [first = "", account = "", amount, currency = "", deadline = ""] = args;
    switch (kind) {
      case undefined:
        return relay.block(changes);
      case "sent": {
        const id = this.names.readings(account, fail).find((it) => it instanceof Uint8Array);
        const entry = {
          account: toId("acct", id ?? fail(`unknown account "${account}"`)),
          ...{ currency, amount: Amount.of(Number(amount)) },
          ...{ deadline: this.names.time(deadline, fail), sentAt: changes.time },
        };
        return { ...relay.receive(Number(first), entry, changes), entry };
      }
      case "received":
        return relay.acknowledge(Number(first), changes);
      case "unit":
        return { ...relay.disclose(unitOf(first), utf8ToBytes(first), changes), entry: utf8ToBytes(first) };
      case "paid": {
        const claim = relay.claim(
          currency,
          [
            { account: this.names.participant(first, fail), balance: 0, net: Number(amount) },
            { account: this.names.participant(account, fail), balance: Number(amount), net: 0 },
          ],
          changes,
        );
        return { certificate: claim.certificate, claim };
      }
      case "closed": {
        const op = relay.confirmClosure(mainAccountOf("Arb"), {}, changes);
        return { ...op, entry: op.record };
      }
      default:
        return fail(`unknown entry "${kind}", expected sent, received, unit, paid or closed`);
    }
  }
}

export const channelsStories: StoryDomain = {
  keyspaces: { pool: channelPools, transfer: sentTransfers },
  createFunctions: (ledger, names) => new ChannelFunctions(ledger, names),
  violations: channelViolations,
};
