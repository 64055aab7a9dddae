/** A channel that makes sealed units, and its main chain. Both answer as a node would, with real proofs. */

import type { ProofResponse, ThreadEntry } from "@touchmark/api";
import { op } from "@touchmark/client";
import type { ExcerptNode } from "@touchmark/client/light";
import {
  type DisclosureRequest,
  disclosureProofOf,
  type Evidence,
  evidenceToJson,
  LightClient,
  NodePassportSource,
  prepareDisclosure,
  readDisclosure,
} from "@touchmark/client/light";
import { isValidatorKey, type SetChange } from "@touchmark/consensus";
import {
  bytesToKey,
  DAY,
  Duration,
  Epoch,
  encode,
  equalBytes,
  Height,
  type Id,
  MILLISECOND,
  must,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  chainSpace,
  channelIdOf,
  channelJoinDigest,
  type DisclosureSubject,
  disclosedKey,
  disclosureIdOf,
  eventDigest,
  eventSalt,
  type GenesisChannel,
  KEYSPACE_DEFINITIONS,
  ledgerSecretDigest,
  registrationOf,
  SINGLETON_KEY,
  TreeCommitment,
  threadEventSchema,
} from "@touchmark/state";
import { certify, changeOf, type TestValidator } from "../../packages/client/test/light/signed-chain.ts";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { SECRET } from "../../packages/state/test/support/genesis.ts";
import { keyOf, signerOf } from "../../packages/state/test/support/parties.ts";
import { eventsOfUnit } from "../../packages/state/test/support/threads.ts";
import { anchorChangesOp } from "./cross-chain-ops.ts";
import { startMainChain } from "./linked-chains.ts";
import { NATIVE_CRYPTO } from "./memory-chain.ts";
import { PassportFixture } from "./passport-fixture.ts";

/** Each member's name on the main chain, its participant in the channel, and its validator key. */
const MEMBERS = [
  { name: "acme", participant: "Mia", validator: "validator of Reg" },
  { name: "bolt", participant: "Sue", validator: "validator of Reg2" },
  { name: "cast", participant: "Reg", validator: "validator of Cert" },
  { name: "dyna", participant: "Max", validator: "validator of Cert2" },
] as const;

export function validatorsNamed(...names: readonly string[]): readonly TestValidator[] {
  return names
    .map(signerOf)
    .flatMap((signer) => [signer.publicKey].filter(isValidatorKey).map((key) => ({ key, signer })))
    .sort((a, b) => Buffer.compare(a.key, b.key));
}

export class DisclosureFixture {
  readonly main = startMainChain();
  /** The channel's ledger. */
  readonly channel: PassportFixture;
  readonly id: Id<"chan">;
  /** The main chain's stored files. */
  readonly files = new Map<string, Uint8Array>();
  validators = validatorsNamed(...MEMBERS.map((it) => it.validator));
  private readonly founders = this.validators;
  private readonly changes: SetChange[] = [];
  private state: { readonly key: string; readonly prove: (key: Uint8Array) => ProofResponse } | undefined;

  constructor() {
    const { main } = this;
    const terms: GenesisChannel = {
      main: {
        epoch: main.epoch,
        validators: main.trusted.validators,
        name: main.start.name,
        genesis: main.start.digest,
      },
      ...{ arbiter: main.id("arbiter"), anchorTimeout: Duration.of(DAY), currencies: [], modules: [] },
      members: MEMBERS.map((it) => ({ key: keyOf(it.participant), account: main.id(it.name) })),
    };
    const validators = MEMBERS.map((it) => ({
      key: keyOf(it.validator),
      participant: keyOf(it.participant),
      encryptionKey: undefined,
    }));
    const body = { name: "story", validators };
    const secretDigest = ledgerSecretDigest(nativeHasher, body.name, SECRET);
    const time = main.now;
    this.channel = new PassportFixture({ genesis: { ...body, time, secretDigest, channel: terms } });
    const { genesis } = must(this.channel.view.get(chainSpace, SINGLETON_KEY), "the chain record");
    const registration = registrationOf(body, terms, genesis);
    this.id = channelIdOf(main.chain, registration);
    main.run("acme", op("channel.register", { registration }));
    for (const it of MEMBERS) this.join(it.name, it.validator);
  }

  join(member: string, validator: string): void {
    const { main, id } = this;
    const proof = signerOf(validator).sign(channelJoinDigest(main.chain, id, main.id(member)));
    main.run(member, op("channel.join", { channel: id, validator: keyOf(validator), proof }));
  }

  /** The channel's validators sign a change to another set. */
  changeValidators(next: readonly TestValidator[]): void {
    const { ledger } = this.channel;
    const signed = { epoch: this.changes.length, height: ledger.engine.height, chain: this.signingContext };
    this.changes.push(changeOf({ ...signed, by: this.validators, next }));
    this.validators = next;
    ledger.wait(MILLISECOND);
  }

  anchorChanges(): void {
    this.main.run("acme", anchorChangesOp(this.changes, this.id));
  }

  /** Signs any state root at the channel's current height. */
  certify(stateRoot: ProofResponse["stateRoot"], by = this.validators) {
    const { engine } = this.channel.ledger;
    const chain = this.signingContext;
    const epoch = this.changes.length;
    return certify({ epoch, validatorsSince: epoch, height: engine.height, by, stateRoot, chain });
  }

  mainNode(): ExcerptNode {
    const { main, files } = this;
    const { now } = this.channel.ledger;
    if (now > main.clock.now) main.clock.advance(now - main.clock.now);
    main.block();
    const api: ExcerptNode["api"] = {
      url: main.url,
      proof: (key) => main.proof(key),
      proofs: (keys) => Promise.resolve(keys.map((it) => main.prove(it))),
      setChanges: (from) => main.setChanges(from),
      piece: () => Promise.reject(new Error("a disclosure reads no piece")),
      thread: () => Promise.reject(new Error("a disclosure reads no digital thread on the main chain")),
      fileContent: (id) =>
        Promise.resolve(new Blob([Uint8Array.from(files.get(bytesToKey(id)) ?? [])]).stream()),
    };
    return { api, light: main.lightClient() };
  }

  /** Shows the fields of every event, as a node does to its operator. */
  channelNode(): ExcerptNode {
    const { ledger } = this.channel;
    const api: ExcerptNode["api"] = {
      url: "memory://channel",
      proof: (key) => Promise.resolve(this.prove(key)),
      proofs: (keys) => Promise.resolve(keys.map((it) => this.prove(it))),
      setChanges: (from) => Promise.resolve({ items: this.changes.slice(from) }),
      piece: () => Promise.reject(new Error("a disclosure reads no piece")),
      thread: (unit, page) =>
        Promise.resolve({
          unit,
          items: this.threadOf(unit).slice(Number(page?.after ?? 0)),
          next: undefined,
        }),
      fileContent: () => Promise.reject(new Error("a disclosure reads no file in the channel")),
    };
    const trusted = {
      chainId: ledger.chain.chainId,
      epoch: Epoch.of(0),
      validators: this.founders.map((it) => it.key),
    };
    const now = () => Number(ledger.now / MILLISECOND);
    return { api, light: new LightClient(api, trusted, { ...NATIVE_CRYPTO, now }) };
  }

  prepare(request: DisclosureRequest) {
    return prepareDisclosure(this.mainNode(), this.channelNode(), request, NATIVE_CRYPTO);
  }

  async proofFile(request: DisclosureRequest) {
    return await disclosureProofOf(this.mainNode(), await this.prepare(request));
  }

  /** Publishes the subject's entry in `evidence`. `file` replaces the bytes of the evidence. */
  publish(subject: DisclosureSubject, evidence: Evidence, file = evidenceToJson(evidence)): Id<"dscl"> {
    const { main, id: channel } = this;
    const bytes = utf8ToBytes(typeof file === "string" ? file : JSON.stringify(file));
    const stored = { size: bytes.length, digest: nativeHasher.sha256(bytes), mediaType: "application/json" };
    const receipt = main.run("acme", op("file.register", { ...stored, encryption: undefined }));
    const id = idIn(receipt, "file.registered", "file", "file");
    this.files.set(bytesToKey(id), bytes);
    const { finality: certificate, entries } = evidence.excerpt;
    const { value, proof } = must(
      entries.find((it) => equalBytes(it.key, disclosedKey(subject))),
      "an entry",
    );
    const entry = { value: must(value, "a value"), proof, certificate };
    main.run("acme", op("channel.disclose", { channel, subject, ...entry, file: id }));
    return disclosureIdOf(main.chain, channel, subject);
  }

  /** Reads a published disclosure with nothing but the main chain's genesis and a main-chain node. */
  mainSource(): NodePassportSource {
    const { api, light } = this.mainNode();
    return new NodePassportSource(api, light);
  }

  read(id: Id<"dscl">) {
    return readDisclosure(this.mainSource(), id);
  }

  prove(key: Uint8Array): ProofResponse {
    const { ledger } = this.channel;
    // The test ledger's own commitment also changes when a test plants an entry.
    const state = bytesToKey(ledger.commitment.update([]));
    if (this.state?.key !== state) this.state = { key: state, prove: this.buildTree() };
    return this.state.prove(key);
  }

  private get signingContext() {
    return { chainId: this.channel.ledger.chain.chainId, hasher: nativeHasher };
  }

  private buildTree(): (key: Uint8Array) => ProofResponse {
    const { store, chain, engine } = this.channel.ledger;
    const entries = KEYSPACE_DEFINITIONS.flatMap(({ number }) => [...store.entries(number)]);
    const commitment = new TreeCommitment({ hasher: nativeHasher, secret: chain.secret });
    const [stateRoot, height] = [commitment.update(entries), Height.of(engine.height)];
    const finality = this.certify(stateRoot);
    return (key) => {
      const value = store.get(key);
      return { height, stateRoot, key, value, proof: commitment.prove(key, value), finality };
    };
  }

  private threadOf(unit: Id<"unit">): readonly ThreadEntry[] {
    const { chain, blocks } = this.channel.ledger;
    return eventsOfUnit(blocks, unit).map(({ event, ...link }) => {
      const bytes = encode(threadEventSchema, event);
      const salt = eventSalt(chain, link.cause, bytes);
      const digest = eventDigest(chain, salt, bytes);
      return { ...link, kind: event.kind, digest, disclosed: { salt, event } };
    });
  }
}
