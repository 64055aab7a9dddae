import type { Chain, Cut, FinalBody, Message, MessageOf, ViewChange } from "@touchmark/consensus";
import { bytesToKey, type Epoch } from "@touchmark/core";
import { digestOfCut } from "./batches.ts";

/** What a signature asserts (M-1). A correct validator signs at most one `value` per `slot`. */
export interface Statement {
  /** The message kind together with its epoch, view and height. */
  readonly slot: string;
  readonly value: string;
}

export interface VotePosition {
  readonly epoch: number;
  readonly view: number;
  readonly height: number;
}

export function textOf({ slot, value }: Statement): string {
  return `${slot}: ${value}`;
}

export function voteStatement(
  kind: "preprepare" | "prepare" | "commit",
  { epoch, view, height }: VotePosition,
  digest: string,
): Statement {
  return { slot: `${kind} of view ${view}, height ${height}, epoch ${epoch}`, value: digest };
}

/** P-11: a validator signs one plain FINAL per height, regardless of epoch, and one FINAL per view. */
export function finalStatement(body: FinalBody & { readonly view?: number | undefined }): Statement {
  const { epoch, view, height, digest, blockHash, stateRoot, nextValidatorsHash, liveHash } = body;
  const hashes = [digest, blockHash, stateRoot, nextValidatorsHash, liveHash].map(
    (it) => it && bytesToKey(it),
  );
  const position = view === undefined ? `height ${height}` : `view ${view}, height ${height}, epoch ${epoch}`;
  return { slot: `final of ${position}`, value: `${epoch} ${body.validatorsSince} ${hashes.join(" ")}` };
}

/** The signature covers the contents of the certificates, but not who signed them. */
export function viewChangeStatement({ epoch, view, finality, prepared }: ViewChange): Statement {
  const base = finality === undefined ? "" : `${finality.height} ${bytesToKey(finality.digest)}`;
  const certificates = prepared.map(
    ({ certificate: it }) => `${it.height} ${it.view} ${bytesToKey(it.digest)}`,
  );
  return { slot: `viewChange to view ${view}, epoch ${epoch}`, value: [base, ...certificates].join("|") };
}

function newViewStatement({ epoch, view, viewChanges, chosen }: MessageOf<"newView">): Statement {
  const changes = viewChanges.map((it) => textOf(viewChangeStatement(it)));
  const reproposed = chosen.map((it) => `${it.height} ${bytesToKey(it.digest)}`);
  return { slot: `newView of view ${view}, epoch ${epoch}`, value: [...changes, ...reproposed].join("|") };
}

/** Computes the statements of messages, and remembers every cut that it meets. */
export class Statements {
  private readonly chain: Chain;
  private readonly byMessage = new WeakMap<Message, Statement | undefined>();
  private readonly cuts = new Map<string, Cut>();

  constructor(chain: Chain) {
    this.chain = chain;
  }

  /** The statement that a message signs. Undefined for a message that has no signature of its own. */
  of(message: Message): Statement | undefined {
    const statement = this.byMessage.get(message) ?? this.compute(message);
    this.byMessage.set(message, statement);
    return statement;
  }

  /** The cut's digest as a map key. */
  digestOf(epoch: Epoch, cut: Cut): string {
    const digest = bytesToKey(digestOfCut(this.chain, epoch, cut));
    this.cuts.set(digest, cut);
    return digest;
  }

  cutOf(digest: string): Cut | undefined {
    return this.cuts.get(digest);
  }

  private compute(message: Message): Statement | undefined {
    switch (message.kind) {
      case "preprepare": {
        const { epoch, view, cut } = message;
        return voteStatement("preprepare", { epoch, view, height: cut.height }, this.digestOf(epoch, cut));
      }
      case "prepare":
      case "commit":
        return voteStatement(message.kind, message, bytesToKey(message.digest));
      case "final":
        return finalStatement(message);
      case "viewChange":
        return viewChangeStatement(message);
      case "newView":
        return newViewStatement(message);
      case "complaint":
        return { slot: `complaint of view ${message.view}, epoch ${message.epoch}`, value: "" };
      case "custom": {
        const { name, epoch, view, height, body } = message;
        return { slot: `${name} of view ${view}, height ${height}, epoch ${epoch}`, value: bytesToKey(body) };
      }
      case "pong":
        return { slot: `pong ${message.nonce} ${message.time}, epoch ${message.epoch}`, value: "" };
      default:
        return undefined;
    }
  }
}
