import { DAY, type Digest, type Id, must } from "@touchmark/core";
import type { Op } from "../../../src/ledger/ledger.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import {
  type AccessReason,
  type Attachment,
  type FileSubject,
  fileRequests,
} from "../../../src/records/files.ts";
import { arbiterName, endDraw } from "../../support/draws.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { RoyaltyFixture } from "../designs/royalty-fixture.ts";

export const FEE = { currency: "EUR", amount: amount(30) };
const CUSTODIANS = ["Sue", "Otto"];

/** Ada's design with its encrypted file and an access fee, and Mia's licence for it. */
export class FileFixture extends RoyaltyFixture {
  readonly subject: { readonly kind: "version"; readonly id: Id<"vers"> };
  readonly file: Id<"file">;
  readonly licence: Id<"licn">;
  private stored = 0;

  constructor(options: LedgerOptions = {}) {
    super(options);
    for (const name of CUSTODIANS) this.ledger.send(name, { kind: "custodian.setKey", key: keyOf(name) });
    this.subject = { kind: "version", id: this.register("Ada") };
    this.file = this.store("Ada", this.version(this.subject.id).contentDigest);
    this.ledger.send(
      "Ada",
      { kind: "file.setFee", subject: this.subject, fee: FEE },
      this.attachOp(this.file, "content"),
    );
    const take = { version: this.subject.id, order: undefined, quota: 1, until: this.after(100n * DAY) };
    this.licence = idIn(
      this.ledger.send("Mia", { kind: "licence.take", ...take }),
      "licence.granted",
      "licn",
      "licence",
    );
  }

  custody(threshold = 2, custodians: readonly string[] = CUSTODIANS) {
    const shares = custodians.map((name) => ({
      custodian: this.ledger.id(name),
      key: keyOf(name),
      encrypted: Uint8Array.of(1),
      digest: digestOf(name),
    }));
    return { threshold, shares, ownerCopies: [{ key: keyOf("Ada"), encrypted: Uint8Array.of(1) }] };
  }

  /** Registers a file that is encrypted unless `custody` is false. */
  storeOp(content: Digest, custody: ReturnType<FileFixture["custody"]> | false = this.custody()) {
    const digest = custody ? digestOf(`ciphertext ${this.stored++}`) : content;
    const encryption = custody ? { plainDigest: content, ...custody } : undefined;
    return { kind: "file.register", size: 100, mediaType: "model/stl", digest, encryption } as const;
  }

  store(by: string, ...file: Parameters<FileFixture["storeOp"]>): Id<"file"> {
    return idIn(this.ledger.send(by, this.storeOp(...file)), "file.registered", "file", "file");
  }

  /** Takes the design file from its custodians. */
  makeDirect(): this {
    const replacement = this.store("Ada", this.version(this.subject.id).contentDigest, this.custody(0, []));
    this.ledger.send("Ada", { kind: "file.replace", file: this.file, replacement });
    return this;
  }

  acceptRequest(request: Id<"freq">): Id<"freq"> {
    this.ledger.send("Ada", { kind: "file.accept", request });
    return request;
  }

  release(request: Id<"freq">, by = "Ada"): string {
    return this.code(by, { kind: "file.release", request, encrypted: new Uint8Array(64) });
  }

  attachOp(file: Id<"file">, role: Attachment["role"], subject: FileSubject = this.subject): Op {
    return { kind: "file.attach", file, subject, role };
  }

  requestOp(reason: AccessReason = { kind: "licence", licence: this.licence, certificate: undefined }) {
    return { kind: "file.request", file: this.file, reason, recipient: keyOf("laptop"), fee: FEE } as const;
  }

  /** Restricts the file to machines, and returns Mia's request with a certificate that names the key "machine". */
  restrictedRequest() {
    const digest = digestOf("document");
    const { ledger, subject, licence } = this;
    const published = ledger.send("Std", {
      kind: "standard.publish",
      code: "S",
      version: 1,
      digest,
      auditMaxAge: DAY,
    });
    const standard = idIn(published, "standard.published", "stnd", "standard");
    ledger.send("Std", {
      kind: "accreditation.grant",
      standard,
      holder: ledger.id("Cy"),
      office: "lab",
      until: this.after(DAY),
    });
    const { machine } = must(ledger.view.get(jobs, this.testJob("Mia", this.subject.id, digest)), "a job");
    const statement = { standard, verdict: "PASS", values: [], digest, until: undefined } as const;
    ledger.send("Mia", { kind: "assessor.appoint", assessor: ledger.id("Cy") });
    const issued = ledger.send("Cy", {
      kind: "certificate.issue",
      subject: { kind: "machine", id: must(machine, "a machine") },
      ...statement,
      encryptionKey: keyOf("machine"),
    });
    this.code("Ada", { kind: "file.restrict", subject, restriction: { kind: "machine", standard } });
    const certificate = idIn(issued, "certificate.issued", "cert", "certificate");
    return this.requestOp({ kind: "licence", licence, certificate });
  }

  request(): Id<"freq"> {
    return idIn(this.ledger.send("Mia", this.requestOp()), "file.requested", "freq", "request");
  }

  /** Mia's challenged request, and the name of its arbiter. */
  challenge(request = this.request()): { readonly request: Id<"freq">; readonly arbiter: string } {
    this.ledger.send("Mia", { kind: "file.challenge", request, digest: digestOf("missing") });
    endDraw(this.ledger, { kind: "challenge", id: request });
    const { arbiter } = must(this.ledger.view.get(fileRequests, request)?.challenge, "a challenge");
    return { request, arbiter: arbiterName(this.ledger, arbiter) };
  }

  /** Mia's request, refunded by a ruling. */
  refund(): Id<"freq"> {
    const { request, arbiter } = this.challenge();
    const ruling = { kind: "file.rule", request, upheld: true, digest: digestOf("ruling") } as const;
    this.ledger.send(arbiter, this.requestOp({ kind: "challenge", request }), ruling);
    return request;
  }
}
