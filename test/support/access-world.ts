/** A devnet in members mode after the demos, with the operator's knowledge of what is on it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Api, op, type SignedTransaction, Submitter, TransactionBuilder } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { ProofBuilder } from "@touchmark/client/light";
import {
  Amount,
  addNanos,
  bytesToHex,
  encode,
  HOUR,
  type Id,
  idToText,
  must,
  Nanos,
  Quantity,
} from "@touchmark/core";
import { catalog, decodeStored, hasColumns, lots, type Op, offerTermsSchema, orders } from "@touchmark/state";
import { acceptStaffInvitation, inviteStaff } from "@touchmark/tasks/identity";
import { resolveVersion } from "@touchmark/tasks/internal";
import { createPurchase } from "@touchmark/tasks/purchasing";
import type { TestDevnet } from "./devnet.ts";
import { END_TO_END_DOMAINS } from "./domains/domains.ts";
import { idOf } from "./ids.ts";

export const ANONYMOUS = "anonymous";
export const OPERATOR = "operator";

/** Amounts that the test adds to the demo's. */
export const DESIGN_PRICE = 77_771;
export const PAYMENT = 4_321;

export interface Answer {
  readonly status: number;
  /** For the event feed, the list of events. For a file, its text. */
  readonly json: unknown;
}

const MEMBERS = "dave max cy mia moe ivo ben sue financier alice bob carol registrar operator-0".split(" ");

/** Benchmarks run outside Vitest, so they cannot use a whole `TestDevnet`. */
export interface WorldDevnet extends Pick<TestDevnet, "home" | "url" | "actors"> {
  attempt(line: string): Promise<{ readonly out: string }>;
}

export class World {
  /** Every record's id, by the path of its list. */
  readonly ids = new Map<string, readonly string[]>();
  readonly txids: string[] = [];
  /** Alice's payment of PAYMENT to Bob, which is the last transaction. */
  payment: SignedTransaction | undefined;
  /** An encrypted file that only Cy may read, and Cy's request for its key. */
  encrypted = { file: "", request: "" };
  /** Ben's listed design, which Cy ordered. The first design in a list may be a private one. */
  ordered = { design: "", version: "" };
  chainId = "";
  height = 0;
  private readonly devnet: WorldDevnet;
  private readonly tokens = new Map<string, string>();
  private readonly accounts = new Map<string, string>();

  constructor(devnet: WorldDevnet) {
    this.devnet = devnet;
  }

  /** Signs the members in, and adds the kinds of record that the demos do not create. */
  async prepare(): Promise<void> {
    const issued = await this.devnet.attempt(
      `node admin api-key issue crawl --home ${this.devnet.home}/node-0`,
    );
    const apiKey = issued.out.trim();
    this.tokens.set(OPERATOR, apiKey);
    const api = new Api({ url: this.devnet.url, credentials: { apiKey } });
    this.chainId = (await api.status()).chainId;
    for (const name of MEMBERS) {
      const signer = await this.devnet.actors.signer(name);
      this.tokens.set(name, bytesToHex((await api.signIn(signer)).token));
      const { json } = await this.get(ANONYMOUS, `/v1/participants/${bytesToHex(signer.publicKey)}`);
      this.accounts.set(name, (json as { id: string }).id);
    }
    await this.findOrderedDesign(api);
    await this.addEncryptedFile();
    await this.addMissingRecords(api);
    for (const { path } of catalog.entities.filter(hasColumns)) this.ids.set(path, await this.list(path));
    this.height = (await api.status()).finalHeight;
    for (let height = 1; height <= this.height; height++) {
      const { json } = await this.get(OPERATOR, `/v1/blocks/${height}`);
      this.txids.push(...(json as { transactions: { txid: string }[] }).transactions.map((it) => it.txid));
    }
  }

  account(name: string): string {
    return must(this.accounts.get(name), name);
  }

  /** The ids that the operator finds in a list. */
  async list(path: string, of?: string): Promise<readonly string[]> {
    const { json } = await this.get(
      OPERATOR,
      `/v1/${path}${of === undefined ? "" : `?of=${this.account(of)}`}`,
    );
    return (json as { items: { id: string }[] }).items.map((it) => it.id);
  }

  file(name: string): string {
    return readFileSync(join(this.devnet.home, name), "utf8");
  }

  credentials(caller: string): Readonly<Record<string, string>> {
    return caller === ANONYMOUS ? {} : { authorization: `Bearer ${must(this.tokens.get(caller), caller)}` };
  }

  async get(caller: string, path: string, init: RequestInit = {}): Promise<Answer> {
    const response = await fetch(`${this.devnet.url}${path}`, {
      ...init,
      headers: { ...init.headers, ...this.credentials(caller) },
    });
    if (/^(?:application\/octet-stream|text\/csv)/.test(response.headers.get("content-type") ?? ""))
      return { status: response.status, json: await response.text() };
    const isFeed = response.headers.get("content-type") === "text/event-stream";
    // Unlike the event feed, the results of a combined submission end by themselves.
    if (isFeed && init.method === "POST") return { status: response.status, json: await response.text() };
    return { status: response.status, json: await (isFeed ? this.readFeed(response) : response.json()) };
  }

  /** Reads up to the cursor of the last payment, which arrives as an event or as a `withheld` message. */
  private async readFeed({ body }: Response): Promise<readonly unknown[]> {
    const { json } = await this.get(
      OPERATOR,
      `/v1/transactions/${bytesToHex(must(this.payment, "a payment").txid)}`,
    );
    const end = new RegExp(`^id: ${(json as { height: number }).height}\\.[1-9]\\d*\\ndata:.*\\n\\n`, "m");
    let text = "";
    for await (const chunk of must(body ?? undefined, "a body").pipeThrough(new TextDecoderStream())) {
      text += chunk;
      if (end.test(text)) break;
    }
    return [...text.matchAll(/^data: (.*)\n/gm)].map(([, data = ""]) => JSON.parse(data));
  }

  private async findOrderedDesign(api: Api): Promise<void> {
    const { terms } = must((await api.list(orders)).items[0], "an order").record;
    const version = idToText("vers", terms.version);
    const { json } = await this.get(OPERATOR, `/v1/versions/${version}`);
    this.ordered = { design: (json as { record: { design: string } }).record.design, version };
  }

  private async addEncryptedFile(): Promise<void> {
    const run = async (line: string): Promise<World["encrypted"]> =>
      JSON.parse((await this.devnet.attempt(`file ${line} --as cy --json`)).out);
    const { file } = await run(`create ${this.devnet.home}/genesis.json`);
    this.encrypted = await run(`download ${file} --out ${this.devnet.home}/copy`);
  }

  /** Mia orders from Sue, and sends her a sample of material. */
  private async addPurchaseAndShipment(
    api: Api,
    send: (name: string, operation: Op) => Promise<unknown>,
    until: Nanos,
  ) {
    const { version } = must((await api.list(orders)).items[0], "an order").record.terms;
    const [sue, quantity] = [idOf("acct", this.account("sue")), Quantity.of(1)];
    const lines = [{ version, quantity, dueAt: until, price: undefined, received: Quantity.of(0) }];
    const terms = { currency: "EUR", payment: { kind: "outside" }, hiddenPrices: undefined } as const;
    await send(
      "mia",
      op("purchase.create", {
        reference: "PO-1",
        supplier: sue,
        outsideSupplier: undefined,
        ...terms,
        lines,
      }),
    );
    const lot = must(
      (await api.list(lots, { of: this.account("mia"), status: "OPEN" })).items[0],
      "a lot",
    ).id;
    const items = [{ kind: "lot", lot, quantity, line: undefined }] as const;
    const plain = { order: undefined, packingList: undefined, ssccs: [], logger: undefined };
    await send("mia", op("shipment.despatch", { reference: "DN-1", receiver: sue, ...plain, until, items }));
  }

  /** The benchmark has no terminal, so it cannot answer a confirmation. */
  private async run(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const { terms } = JSON.parse((await this.devnet.attempt(`${line} --dry-run --json`)).out);
      await this.devnet.attempt(`${line} --yes${terms ? ` --accept-terms ${terms}` : ""}`);
    }
  }

  private async addCreditNote(): Promise<void> {
    await this.run(
      "part create SHIM --as sue",
      "part share SHIM --with mia --as sue",
      "production lot import SHIM 6 --as sue",
      "purchase create PO-SHIM --from sue --line sue/SHIM=5 --currency EUR --as mia",
      "purchase confirm PO-SHIM --as sue",
      "shipment despatch DN-SHIM --purchase PO-SHIM --as sue",
      "shipment receive DN-SHIM --as mia",
      "purchase credit create DN-SHIM --goods SHIM=1 --reference CN-SHIM --reason Bent --as sue",
    );
  }

  /** Mia buys the last of Sue's shims on payment terms. */
  private async addInvoice(): Promise<void> {
    const [mia, sue] = [await this.devnet.actors.as("mia"), await this.devnet.actors.as("sue")];
    const { id: version } = await resolveVersion(sue, "SHIM");
    const lines = [{ version, quantity: Quantity.of(1), price: { amount: Amount.of(310), per: 1 } }];
    const deal = { supplier: await sue.me(), lines, currency: "EUR", payment: "invoice" } as const;
    await createPurchase(mia, { reference: "PO-TERMS", ...deal });
    await this.run(
      "purchase confirm PO-TERMS --as sue",
      "shipment despatch DN-TERMS --purchase PO-TERMS --as sue",
      "shipment receive DN-TERMS --as mia",
    );
  }

  private async addWarrantyClaim(): Promise<void> {
    await this.run(
      "part create LATCH --as mia",
      "service plan LATCH --warranty 30d --as mia",
      "production job start LATCH --stock --quantity 1 --machine mia-printer --as mia",
      "production job finish LATCH --as mia",
      "unit transfer LATCH-1 --to carol --as mia",
      "unit accept LATCH-1 --as carol",
      "service warranty create LATCH-1 --note Bent --as carol",
    );
  }

  /** The demos leave no offer, design offer, session, proposal or refused transaction. */
  private async addMissingRecords(api: Api): Promise<void> {
    const send = async (name: string, operation: Op, expected = "ok", company?: Id<"acct">) => {
      const builder = new TransactionBuilder({
        chainId: this.chainId,
        signer: await this.devnet.actors.signer(name),
        for: company,
      });
      const transaction = builder.build(operation);
      const outcome = await new Submitter({ apis: [api] }).submit(transaction);
      if (outcome.kind !== expected) throw new Error(`${operation.kind}: ${JSON.stringify(outcome)}`);
      return transaction;
    };
    const until = addNanos(Nanos.of(BigInt(Date.now()) * 1_000_000n), HOUR);
    const order = must((await api.list(orders)).items[0], "an order").record;
    const { terms } = order;
    // Encoding drops the terms that only an order has.
    const shared = decodeStored(offerTermsSchema, encode(offerTermsSchema, terms), "terms");
    const agreement = { ...shared, inspectionFee: Amount.of(0), bond: Amount.of(700) };
    const offer = {
      agreement,
      kit: undefined,
      licence: undefined,
      machineModel: "P400",
      region: "",
      quantity: 1,
      firm: false,
    };
    await send("mia", op("offer.publish", { ...offer, unitPrice: Amount.of(900), leadTime: HOUR, until }));
    const design = idOf("dsgn", this.ordered.design);
    const [cy, bob] = [idOf("acct", this.account("cy")), idOf("acct", this.account("bob"))];
    await send(
      "ben",
      op("design.offer", {
        design,
        to: cy,
        price: { currency: "EUR", amount: Amount.of(DESIGN_PRICE) },
        until,
      }),
    );
    for (const it of END_TO_END_DOMAINS) await it.addRecords?.({ world: this, api, send, until, order });
    await this.addPurchaseAndShipment(api, send, until);
    await this.addCreditNote();
    await this.addInvoice();
    await this.addWarrantyClaim();
    // The recall is withdrawn, so that the passports of Cy's units stay genuine.
    const source = { kind: "version", id: terms.version } as const;
    await send("ben", op("recall.open", { source, reason: "Weak pin", notice: undefined, certificates: [] }));
    const recall = idOf("rcll", must((await this.list("recalls"))[0], "a recall"));
    await send("ben", op("recall.withdraw", { recall }));
    const reader = signerOf(newKey());
    const proof = new ProofBuilder(this.chainId).sessionKey(reader, cy);
    const scope = { ops: [], objects: undefined, limits: [], until, read: true };
    await send("cy", op("session.grant", { key: reader.publicKey, proof, ...scope }));
    await send("cy", op("notification.set", { registrar: idOf("acct", this.account("registrar")) }));
    const [owner, clerk] = [await this.devnet.actors.as("cy"), await this.devnet.actors.as("otto")];
    await inviteStaff(owner, { member: await clerk.me(), roles: ["buyer"] });
    await acceptStaffInvitation(clerk, { company: cy });
    await send(
      "otto",
      op("approval.request", { operations: Uint8Array.of(0x90), cost: undefined }),
      "ok",
      cy,
    );
    await send("operator-0", op("proposal.open", { action: { kind: "fundBps", bps: 100 }, closesAt: until }));
    await send(
      "cy",
      op("pay.transfer", { to: bob, currency: "EUR", amount: Amount.of(99_999_999) }),
      "failed",
    );
    this.payment = await send(
      "alice",
      op("pay.transfer", { to: bob, currency: "EUR", amount: Amount.of(PAYMENT) }),
    );
  }
}
