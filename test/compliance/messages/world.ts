/** A ledger with message keys, and signed envelopes whose boxes are not encrypted. Nodes never open a box. */
import { join } from "node:path";
import {
  type Envelope,
  type MailboxQuery,
  type MessageHeader,
  mailboxQueryDigest,
  messageId,
  type SignedQuery,
  type Topic,
} from "@touchmark/api";
import { DAY, Duration, must, utf8ToBytes } from "@touchmark/core";
import { messageKeys } from "@touchmark/state";
import { onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import { Mailboxes, MESSAGE_QUOTAS, MessageStore } from "../../../packages/services/test/messages/support.ts";
import { messageKey, sendOk } from "../../../packages/state/test/modules/identity/world.ts";
import { Ledger } from "../../../packages/state/test/support/ledger.ts";
import { signerOf } from "../../../packages/state/test/support/parties.ts";

export const RETENTION = Duration.of(180n * DAY);
const ENQUIRY: Topic = { kind: "enquiry" };

export class MessageWorld {
  readonly ledger: Ledger;
  private sent = 0;

  /** Mia and Max are makers. */
  constructor(ledger = new Ledger()) {
    this.ledger = ledger;
    for (const name of ["Mia", "Max", "Cy", "Ben"]) sendOk(this.ledger, name, messageKey(`${name} 0`));
  }

  get chain() {
    const { ledger } = this;
    return { chainId: ledger.chain.chainId, hasher: ledger.chain.hasher, state: ledger.view };
  }

  mailboxes(quotas: Partial<typeof MESSAGE_QUOTAS> = {}): Mailboxes {
    const store = new MessageStore(join(temporaryDirectory(), "messages.sqlite"));
    onTestFinished(() => store.close());
    const context = () => ({ ...this.chain, now: this.ledger.now, retention: RETENTION });
    return new Mailboxes(store, context, { ...MESSAGE_QUOTAS, ...quotas });
  }

  /** By default an enquiry, signed with the sender's latest message key. */
  message(from: string, to: string, changes: Partial<MessageHeader> = {}, bytes = 100): Envelope {
    const { ledger } = this;
    const box = utf8ToBytes(`${this.sent++}`.padEnd(bytes));
    const digest = ledger.chain.hasher.sha256(box);
    const header = {
      ...{ topic: ENQUIRY, from: ledger.id(from), to: ledger.id(to), author: ledger.id(from) },
      ...{ keyNumber: this.keyNumber(from), sentAt: ledger.now, contentDigest: digest, boxDigest: digest },
      ...changes,
    };
    return {
      header,
      signature: signerOf(`${from} ${header.keyNumber}`).sign(messageId(this.chain, header)),
      box,
    };
  }

  query(reader: string, changes: Partial<MailboxQuery> = {}): SignedQuery {
    const id = this.ledger.id(reader);
    const query: MailboxQuery = {
      ...{ mailbox: id, reader: id, signedAt: this.ledger.now, withBoxes: true },
      ...{ id: undefined, peer: undefined, before: undefined },
      kinds: ["enquiry"],
      ...changes,
    };
    const signer = signerOf(`${reader} ${this.keyNumber(reader)}`);
    return { query, signature: signer.sign(mailboxQueryDigest(this.chain, query)) };
  }

  private keyNumber(name: string): number {
    return must(this.ledger.view.get(messageKeys, this.ledger.id(name)), "a message key").number;
  }
}
