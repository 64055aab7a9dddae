/** Random transactions of a Byzantine validator. They depend on the ledger's state, but follow no plan. */

import { DAY, equalBytes, HOUR, type Prng, SECOND } from "@touchmark/core";
import { type Action, firstKeyBinding, proposals, readMembers, versionsOf } from "@touchmark/engine";
import { doubleVote, proofOf as validatorProofOf } from "@touchmark/engine/testing";
import { scheduledDigest } from "@touchmark/state";
import type { Op } from "../../src/ledger/ledger.ts";
import { later, proofOf } from "../modules/identity/world.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { type Goal, NEWCOMER } from "./goals.ts";

/** The participants that proposals name. */
export const PARTIES = ["Iss", "Att", "Cy", "Arb"];
const OPERATIONS_MAX = 3;
/** The share of transactions that a validator key signs. */
const NODE_SHARE = 0.2;

export function pendingProposals(ledger: Ledger) {
  return ledger.store.all(proposals).filter(([, it]) => it.status === "OPEN" || it.status === "PASSED");
}

export class Adversary {
  private readonly ledger: Ledger;
  private readonly prng: Prng;
  private readonly name: string;
  private readonly actions: readonly Action[];
  /** The names of all its validator keys. */
  private readonly nodes: string[];

  constructor(ledger: Ledger, prng: Prng, name: string, victim: string, { action, rival = action }: Goal) {
    this.ledger = ledger;
    this.prng = prng;
    this.name = name;
    this.nodes = [`validator of ${name}`];
    this.actions = [
      action,
      rival,
      {
        kind: prng.pick(["validator.remove", "participant.suspend"] as const),
        participant: ledger.id(victim),
      },
    ];
  }

  nextTransaction(): { readonly by: string; readonly ops: readonly Op[] } {
    const { prng } = this;
    const members = readMembers(this.ledger.view);
    const live = this.nodes.filter((name) => members.some((it) => equalBytes(it.key, keyOf(name))));
    const node = prng.pick(live.length > 0 ? live : this.nodes);
    const isNode = prng.chance(NODE_SHARE);
    const draw = () => (isNode ? this.nodeOperation(node) : this.operation(node));
    return {
      by: isNode ? node : this.name,
      ops: Array.from({ length: prng.between(1, OPERATIONS_MAX) }, draw),
    };
  }

  private nodeOperation(node: string): Op {
    const upgrade = versionsOf(this.ledger.view).scheduled?.upgrade;
    return upgrade !== undefined && this.prng.chance(0.8)
      ? {
          kind: "validator.setUpgradeReady",
          upgrade,
          isReady: this.prng.chance(0.7),
          digest: scheduledDigest(this.ledger.view),
        }
      : { kind: "validator.ready", key: keyOf(node) };
  }

  private operation(node: string): Op {
    const { ledger, prng } = this;
    const pending = pendingProposals(ledger);
    if (pending.length > 0 && prng.chance(0.7)) {
      const kind = prng.chance(0.9) ? "proposal.vote" : "proposal.memberVote";
      return { kind, proposal: prng.pick(pending)[0], approves: prng.chance(0.5) };
    }
    if (prng.chance(0.5)) {
      const closesAt = later(ledger, prng.pick([5n * SECOND, HOUR, DAY, 13n * DAY]));
      return { kind: "proposal.open", action: prng.pick(this.actions), closesAt };
    }
    if (prng.chance(0.05))
      return { kind: "evidence.submit", proof: { kind: "votes", votes: doubleVote(ledger, node) } };
    return prng.chance(0.5) ? this.rotation(node) : this.registrarOperation();
  }

  private rotation(node: string): Op {
    const next = `validator ${this.nodes.length} of ${this.name}`;
    this.nodes.push(next);
    const proof = validatorProofOf(this.ledger, next, this.ledger.id(this.name));
    return { kind: "validator.rotate", key: keyOf(node), newKey: keyOf(next), proof };
  }

  private registrarOperation(): Op {
    const { ledger, prng } = this;
    const party = () => ledger.id(prng.pick(PARTIES));
    if (prng.chance(0.4)) return { kind: "participant.suspend", participant: party() };
    if (prng.chance(0.6))
      return { kind: "participant.affiliate", participant: party(), other: party(), consent: undefined };
    const key = `account ${prng.below(4)} of ${this.name}`;
    const profile = { legalDigest: digestOf("new entity"), name: NEWCOMER, country: "DE" };
    const proof = proofOf(ledger, "participant", key, firstKeyBinding(profile, ledger.id(this.name)));
    return { kind: "participant.register", key: keyOf(key), proof, ...profile };
  }
}
