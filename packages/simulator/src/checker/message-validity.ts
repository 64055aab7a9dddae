import {
  type FinalityCertificate,
  type LaneBatch,
  type Message,
  type MessageOf,
  manifest as manifestSchema,
  type PrepareCertificate,
  type Signer,
  type ViewChange,
} from "@touchmark/consensus";
import { bytesToKey, domainDigest, encode, equalBytes } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { isSigned } from "./batches.ts";
import type { Property, PropertyName, RunEventOf } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { finalStatement, type Statement, textOf, viewChangeStatement, voteStatement } from "./statements.ts";
import { signerOf } from "./validator-sets.ts";

/** What makes a message invalid, or undefined if it is valid. */
type Defect = string | undefined;

function unless(condition: boolean, defect: string): Defect {
  return condition ? undefined : defect;
}

function firstDefect<Item>(items: readonly Item[], defectOf: (item: Item) => Defect): Defect {
  return items.map(defectOf).find((it) => it !== undefined);
}

function isAscending(items: readonly { readonly validator: number }[]): boolean {
  return items.every((it, i) => it.validator > (items[i - 1]?.validator ?? -1));
}

/**
 * M-2: a correct host accepts no invalid message, and rejects no message of a correct host. The checker needs
 * no cryptography for votes: a correct validator's signature is genuine if the simulator saw it being made.
 */
export class MessageValidity implements Property {
  readonly name: PropertyName = "message-validity";
  readonly kinds: readonly RunEventKind[] = ["signed", "received", "executed"];
  private readonly log: RunLog;
  /** Each statement that a correct host signed, prefixed with its key. */
  private readonly signed = new Set<string>();
  /** The messages of Byzantine hosts that were accepted, each with the first host that did so. */
  private readonly accepted = new Map<Message, number>();
  /** The snapshots that correct hosts have offered, each with its sender. */
  private readonly offered = new Map<Message, number>();
  private readonly rejections: string[] = [];
  /** If the set or its election can change, a host may check a message against a committee that never takes office. */
  private hasSetChanges = false;

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    const key = this.log.hosts.correct(event.host)?.key;
    if (key === undefined) return;
    if (event.kind === "received") this.received(event);
    else if (event.kind === "executed") this.executed(event);
    else if (event.kind === "signed") {
      const statement = this.log.statements.of(event.message);
      if (statement !== undefined) this.signed.add(key + textOf(statement));
    }
  }

  private executed({ executed }: RunEventOf<"executed">): void {
    const { electionAt } = this.log.setup;
    this.hasSetChanges ||=
      executed.nextValidators !== undefined || electionAt(executed.nextSettings.version) !== electionAt(1);
  }

  private received({ host, from, message, rejection }: RunEventOf<"received">): void {
    if (message.kind === "snapshot" && this.log.hosts.correct(from) !== undefined) {
      this.offered.set(message, from);
    }
    if (this.log.hosts.correct(from) === undefined) {
      if (rejection === undefined && !this.accepted.has(message)) this.accepted.set(message, host);
    } else if (rejection !== undefined && rejection !== "UNKNOWN_EPOCH") {
      this.rejections.push(
        `host ${host} rejected a ${message.kind} of the correct host ${from}: ${rejection}`,
      );
    }
  }

  finish(): readonly string[] {
    const invalid = [...this.accepted].flatMap(([message, host]) => {
      const defect = this.signature(message) ?? this.contents(message);
      return defect === undefined ? [] : `host ${host} accepted a ${message.kind} with ${defect}`;
    });
    for (const [message, host] of this.offered) {
      const defect = this.contents(message);
      if (defect !== undefined) invalid.push(`host ${host} offered a snapshot with ${defect}`);
    }
    return this.hasSetChanges ? invalid : [...invalid, ...this.rejections];
  }

  private signature(message: Message): Defect {
    const statement = message.kind === "custom" ? undefined : this.log.statements.of(message);
    if (statement === undefined || !("epoch" in message) || !this.knowsSetOf(message.epoch)) return undefined;
    return unless(this.isGenuine(signerOf(this.log.sets, message), statement), "a forged signature");
  }

  private knowsSetOf(epoch: number): boolean {
    return epoch === 0 || (!this.hasSetChanges && this.log.sets.of(epoch) !== undefined);
  }

  private isGenuine(key: string | undefined, statement: Statement): boolean {
    if (key === undefined) return false;
    return !this.log.sets.correctKeys.has(key) || this.signed.has(key + textOf(statement));
  }

  private contents(message: Message): Defect {
    switch (message.kind) {
      case "batch":
        return this.batch(message.batch);
      case "evidence":
        return this.batch(message.first) ?? (message.second && this.batch(message.second));
      case "preprepare":
        return message.parentCertificate && this.parent(message, message.parentCertificate);
      case "committed":
        return this.certificate("commit", message);
      case "finality":
        return this.finality(message.finality);
      case "viewChange":
        return this.viewChange(message);
      case "newView":
        return this.newView(message);
      case "block":
        return this.block(message);
      case "snapshot":
        return this.snapshot(message);
      case "setChanges":
        return this.setChanges(message, (message.changes.at(-1)?.finality.epoch ?? 0) + 1);
      default:
        return undefined;
    }
  }

  private batch(batch: LaneBatch): Defect {
    const { chain, verifier } = this.log.setup;
    return unless(isSigned(chain, verifier, batch), "a forged batch");
  }

  private quorum(epoch: number, signers: readonly Signer[], statement: Statement): Defect {
    const set = this.log.sets.of(epoch);
    const isGenuine = signers.every((it) => this.isGenuine(set?.keys[it.validator], statement));
    return (
      unless(isGenuine, `a forged signature in a certificate (${statement.slot})`) ??
      unless(isAscending(signers), `repeated or unsorted signers (${statement.slot})`) ??
      unless(signers.length >= (set?.quorum ?? 1), `too few signers (${statement.slot})`)
    );
  }

  private certificate(kind: "prepare" | "commit", it: PrepareCertificate): Defect {
    return this.quorum(it.epoch, it.signers, voteStatement(kind, it, bytesToKey(it.digest)));
  }

  private finality(it: FinalityCertificate): Defect {
    return this.quorum(it.epoch, it.signers, finalStatement(it));
  }

  private parent({ epoch, view, cut }: MessageOf<"preprepare">, it: PrepareCertificate): Defect {
    const fits =
      it.epoch === epoch &&
      it.view === view &&
      it.height === cut.height - 1 &&
      equalBytes(it.digest, cut.parent);
    return (
      unless(fits, "a certificate that is not for its parent in its view") ?? this.certificate("prepare", it)
    );
  }

  private viewChange({ epoch, view, finality, prepared }: ViewChange): Defect {
    return (
      unless((finality?.epoch ?? epoch) === epoch, "a finality certificate of another epoch") ??
      (finality && this.finality(finality)) ??
      firstDefect(prepared, ({ cut, certificate }) => {
        const isForCut =
          certificate.height === cut.height &&
          bytesToKey(certificate.digest) === this.log.statements.digestOf(epoch, cut);
        return (
          unless(
            certificate.epoch === epoch && certificate.view < view,
            "a certificate of no earlier view",
          ) ??
          unless(isForCut, "a certificate for another cut") ??
          this.certificate("prepare", certificate)
        );
      })
    );
  }

  private newView({ epoch, view, viewChanges }: MessageOf<"newView">): Defect {
    const set = this.log.sets.of(epoch);
    if (set === undefined) return "an epoch that never began";
    return (
      unless(viewChanges.length >= set.quorum, "too few VIEW-CHANGEs") ??
      unless(isAscending(viewChanges), "repeated or unsorted VIEW-CHANGEs") ??
      firstDefect(
        viewChanges,
        (it) =>
          unless(it.epoch === epoch && it.view === view, "a VIEW-CHANGE for another view") ??
          unless(this.isGenuine(set.keys[it.validator], viewChangeStatement(it)), "a forged VIEW-CHANGE") ??
          this.viewChange(it),
      )
    );
  }

  private block({ cut, finality, batches }: MessageOf<"block">): Defect {
    const isForCut = bytesToKey(finality.digest) === this.log.statements.digestOf(finality.epoch, cut);
    return (
      unless(isForCut, "a certificate for another cut") ??
      this.finality(finality) ??
      firstDefect(batches, (it) => this.batch(it))
    );
  }

  private snapshot(message: MessageOf<"snapshot">): Defect {
    const { finality, manifest } = message;
    const { hasher, chainId } = this.log.setup.chain;
    const domain = { type: "manifest", chainId, epoch: manifest.epoch };
    const digest = domainDigest(hasher, domain, encode(manifestSchema, manifest));
    return (
      unless(equalBytes(digest, finality.liveHash ?? new Uint8Array()), "a manifest that is not certified") ??
      this.finality(finality) ??
      this.setChanges(message, finality.epoch)
    );
  }

  /** Y-1: the message must hold exactly the changes between its known epoch and the epoch `end`. */
  private setChanges({ knownEpoch, changes }: MessageOf<"snapshot" | "setChanges">, end: number): Defect {
    const expected = this.log.sets.changesBetween(knownEpoch, end).join();
    return (
      unless(knownEpoch <= end, "a certificate from before its known epoch") ??
      unless(changes.map((it) => it.finality.epoch).join() === expected, "missing or surplus set changes") ??
      firstDefect(changes, (it) => {
        const next = this.log.sets.of(it.finality.epoch + 1)?.keys.join("");
        const isNext = next === it.validators.map(bytesToKey).join("");
        return this.finality(it.finality) ?? unless(isNext, "a validator set that was not certified");
      })
    );
  }
}
