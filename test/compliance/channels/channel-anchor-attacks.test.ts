import { type GenesisPlan, op } from "@touchmark/client";
import { certificateVerifier } from "@touchmark/client/light";
import { finalityCertificate, isValidatorKey, VALIDATORS_MAX } from "@touchmark/consensus";
import {
  addNanos,
  DAY,
  Duration,
  Epoch,
  encode,
  Height,
  HOUR,
  must,
  Nanos,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  type CertificateVerifier,
  type ChainCertificate,
  chainCertificate,
  channelAnchors,
  parameterOf,
} from "@touchmark/state";
import { planRelay, type ReadableChain } from "@touchmark/tasks/internal/channels";
import { describe, expect, test, vi } from "vitest";
import { certify } from "../../../packages/light/test/signed-chain.ts";
import {
  anchorBlockOp,
  anchorChangesOp,
  confirmClosureOp,
  receiveOp,
} from "../../support/channels/cross-chain-ops.ts";
import {
  ForgedState,
  forgedChange,
  lateChange,
  pendingEntry,
  renumbered,
  withCertificate,
} from "../../support/channels/forged-state.ts";
import { FOUR_MEMBERS, startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import {
  codeOf,
  type MemoryChain,
  NATIVE_CRYPTO,
  signerNamed,
  signingSet,
} from "../../support/memory-chain.ts";

function setUp() {
  const main = startMainChain();
  const supply = TestChannel.open(main, { members: FOUR_MEMBERS });
  return { main, supply, chain: supply.chain, channel: supply.id };
}

function keysOf(chain: MemoryChain) {
  return chain.validators.map((it) => it.key);
}

function readable(chain: MemoryChain): ReadableChain {
  return { source: chain, light: chain.lightClient() };
}

describe("validator set changes", () => {
  test("H-5 an ordinary certificate cannot pose as a change to the same set and advance the epoch", () => {
    const { main, chain, channel } = setUp();
    const unchanged = { finality: chain.certificate, validators: keysOf(chain) };
    expect(codeOf(main.send("echo", anchorChangesOp([unchanged], channel)))).toBe("ANCHOR_NOT_NEW");
    expect(codeOf(main.send("acme", anchorBlockOp(chain, channel)))).toBe("ok");
  });

  test("H-5 H-6 a certificate from the middle of the new set's epoch cannot pose as the change to that set", () => {
    const { main, supply, chain, channel } = setUp();
    const before = keysOf(chain);
    supply.addMember("echo");
    const late = anchorChangesOp([lateChange(chain, before)], channel);
    expect(codeOf(main.send("flux", late))).toBe("CERTIFICATE_INVALID");
    expect(codeOf(main.send("acme", anchorChangesOp(chain.changes, channel)))).toBe("ok");
  });

  test("H-6 attack: a block is refused while a set change is withheld, and the relayer supplies the change", async () => {
    const { main, supply, chain, channel } = setUp();
    supply.addMember("echo");
    main.run("flux", anchorChangesOp(chain.changes, channel));
    const before = keysOf(chain);
    supply.removeMember("bolt");
    const block = anchorBlockOp(withCertificate(chain, lateChange(chain, before).finality), channel);
    expect(codeOf(main.send("flux", block))).toBe("CERTIFICATE_INVALID");
    const [mainSide, channelSide] = [readable(main), readable(chain)];
    const plan = await planRelay({
      id: channel,
      main: mainSide,
      channel: channelSide,
      now: main.now,
      crypto: NATIVE_CRYPTO,
    });
    for (const step of plan.steps.main) main.run("acme", step.op);
    expect(main.require(channelAnchors, channel).validators).toEqual(keysOf(chain));
  });

  test("H-6 attack: the relayer forwards no block from a node that withholds a change and its reversal", async () => {
    const { main, supply, chain, channel } = setUp();
    supply.addMember("echo");
    supply.removeMember("echo");
    main.clock.advance(HOUR);
    for (const it of [main, chain]) it.block();
    const sides = { main: readable(main), channel: readable(chain) };
    await sides.channel.light.followSet();
    vi.spyOn(chain, "setChanges").mockResolvedValue({ items: [] });
    const plan = await planRelay({ id: channel, ...sides, now: main.now, crypto: NATIVE_CRYPTO });
    expect(plan.steps.main.map((it) => it.kind)).toEqual([]);
    expect(plan.problems).toMatchObject([
      { chain: "channel", message: expect.stringContaining("did not sign") },
    ]);
  });

  test("H-5 an old certificate cannot roll the set back to one with a removed validator", () => {
    const { main, supply, chain, channel } = setUp();
    const before = keysOf(chain);
    const old = lateChange(chain, before);
    supply.removeMember("dyna");
    supply.anchor();
    const rollback = { ...old, finality: renumbered(old.finality, before, keysOf(chain)) };
    expect(rollback.finality.signers).toHaveLength(3);
    expect(codeOf(main.send("dyna", anchorChangesOp([rollback], channel)))).toBe("CERTIFICATE_INVALID");
  });

  test("H-5 a real change cannot install validators other than those it names", () => {
    const { main, supply, chain, channel } = setUp();
    supply.addMember("echo");
    const validators = signingSet([signerNamed("thief").publicKey]).map((it) => it.key);
    const change = { ...must(chain.changes[0], "a change"), validators };
    expect(codeOf(main.send("flux", anchorChangesOp([change], channel)))).toBe("CERTIFICATE_INVALID");
  });

  test("H-5 a change to an unsorted or repeated set, or in the last epoch, is refused and throws nothing", () => {
    const { main, chain, channel } = setUp();
    const two = chain.validators.slice(0, 2);
    const forgeries = [
      { next: two.toReversed() },
      { next: [...two, ...two] },
      { next: two, epoch: Epoch.max },
    ];
    const codes = forgeries.map((it) =>
      main.send("flux", anchorChangesOp([forgedChange(chain, it)], channel)),
    );
    expect(codes.map(codeOf)).toEqual(forgeries.map(() => "CERTIFICATE_INVALID"));
  });

  test("H-5 a change to keys that are not curve points leaves the channel closable by timeout", () => {
    const { main, supply, chain, channel } = setUp();
    const [first, ...others] = chain.validators;
    const junk = [0x00, 0xff].map((byte): Uint8Array => new Uint8Array(32).fill(byte)).filter(isValidatorKey);
    const next = junk.map((key) => ({ key, signer: must(first, "a validator").signer }));
    main.run("flux", anchorChangesOp([forgedChange(chain, { next })], channel));
    const later = new ForgedState(chain, [], { epoch: 1, by: others.slice(0, 2) });
    expect(codeOf(main.send("flux", anchorBlockOp(later, channel)))).toBe("CERTIFICATE_INVALID");
    main.clock.advance(2n * DAY);
    main.run("acme", op("channel.requestClose", { channel }));
    main.clock.advance(4n * DAY);
    main.block();
    expect(supply.record.status).toBe("SETTLED");
  });
});

describe("certificates", () => {
  test.each([
    ["too few signers", [0, 1]],
    ["one signer three times", [0, 0, 0]],
  ])("H-6 a certificate with %s is refused", (_, signerIndexes) => {
    const { main, chain, channel } = setUp();
    const forged = new ForgedState(chain, [], { signerIndexes });
    expect(codeOf(main.send("flux", anchorBlockOp(forged, channel)))).toBe("CERTIFICATE_INVALID");
  });

  test("H-6 a channel's validators cannot certify another channel that they also run, or the main chain", () => {
    const { main, supply, chain } = setUp();
    const { validators } = supply.registration;
    const sameKeys = FOUR_MEMBERS.map((it) => ({
      signer: signerNamed(`${it}/supply`),
      participant: signerNamed(it),
    }));
    const plan = (it: GenesisPlan) => ({ ...it, validators: sameKeys });
    const twin = new TestChannel(main, { name: "twin", members: FOUR_MEMBERS, plan });
    expect(twin.registration.validators).toEqual(validators);
    expect(codeOf(main.send("acme", anchorBlockOp(twin.chain, supply.id)))).toBe("CERTIFICATE_INVALID");
    expect(codeOf(chain.send("acme", anchorBlockOp(chain, supply.id)))).toBe("CERTIFICATE_INVALID");
  });

  test("H-6 the ledger and consensus encode a certificate to the same bytes, with or without a live hash", () => {
    const by = signingSet(Array.from({ length: VALIDATORS_MAX }, (_, i) => signerNamed(`v${i}`).publicKey));
    const signed = certify({ epoch: 7, height: 9, by, signerIndexes: by.map((_, i) => i) });
    expect(chainCertificate.maxBytes).toBe(finalityCertificate.maxBytes);
    for (const certificate of [signed, { ...signed, liveHash: ZERO_DIGEST }])
      expect(encode(chainCertificate, certificate)).toEqual(encode(finalityCertificate, certificate));
  });

  test("H-6 changing any signed field invalidates a certificate", () => {
    const { chain } = setUp();
    const { certificate, chainId } = chain;
    const other = NATIVE_CRYPTO.hasher.sha256(ZERO_DIGEST);
    const isSigned = (change: Partial<ChainCertificate>) =>
      certificateVerifier(NATIVE_CRYPTO).isSigned(
        { chainId, epoch: Epoch.of(1), validators: keysOf(chain) },
        { ...certificate, ...change },
      );
    const digests = ["digest", "blockHash", "stateRoot", "nextValidatorsHash", "liveHash"];
    const changes = [
      { epoch: Epoch.of(1) },
      { validatorsSince: Epoch.of(1) },
      { height: Height.of(99) },
      ...digests.map((it) => ({ [it]: other })),
    ];
    expect(isSigned({})).toBe(true);
    expect(changes.filter(isSigned)).toEqual([]);
  });

  test("H-6 L-9 invalid certificates use up only their sender's quota, which is checked before any signature", () => {
    let verifications = 0;
    const real = certificateVerifier(NATIVE_CRYPTO);
    const certificates: CertificateVerifier = {
      ...real,
      isSigned(set, certificate) {
        verifications++;
        return real.isSigned(set, certificate);
      },
    };
    const quota = { number: parameterOf("quotaOps").number, value: { kind: "number", value: 100 } } as const;
    const main = startMainChain({ certificates, plan: (it) => ({ ...it, parameters: [quota] }) });
    const supply = TestChannel.open(main, { members: FOUR_MEMBERS });
    const invalid = anchorBlockOp(new ForgedState(supply.chain, [], { signerIndexes: [0, 0, 0] }), supply.id);
    const codes = Array.from({ length: 20 }, () => codeOf(main.send("flux", invalid)));
    // Three signatures make the cost 10, so ten attempts fit in the quota.
    expect(codes.indexOf("QUOTA")).toBe(10);
    expect(verifications).toBe(10);
    expect(codeOf(main.send("acme", anchorBlockOp(supply.chain, supply.id)))).toBe("ok");
  });
});

describe("closing", () => {
  test("H-11 old certificates, sent one by one, do not cancel the closure of a halted channel", () => {
    const { main, supply, chain, channel } = setUp();
    const stored = Array.from({ length: 3 }, () => chain.block() && anchorBlockOp(chain, channel));
    main.clock.advance(DAY + HOUR);
    main.run("bolt", op("channel.requestClose", { channel }));
    for (const old of stored) {
      main.clock.advance(HOUR);
      main.run("acme", old);
      expect(supply.record.status).toBe("CLOSING");
    }
    main.clock.advance(3n * DAY);
    main.block();
    expect(supply.record.closure?.reason).toBe("timeout");
  });

  test("H-5 H-11 a block time in the far future does not postpone the timeout", () => {
    const { main, chain, channel } = setUp();
    const time = addNanos(main.now, Duration.of(36_500n * DAY));
    main.run("acme", anchorBlockOp(new ForgedState(chain, [], { time }), channel));
    main.clock.advance(DAY + HOUR);
    expect(codeOf(main.send("bolt", op("channel.requestClose", { channel })))).toBe("ok");
  });

  test("H-5 H-11 a block time in the far past does not bring the timeout forward", () => {
    const { main, chain, channel } = setUp();
    main.run("acme", anchorBlockOp(new ForgedState(chain, [], { time: Nanos.of(0n) }), channel));
    expect(codeOf(main.send("bolt", op("channel.requestClose", { channel })))).toBe("STILL_WAITING");
  });

  test("H-11 a validator set change does not cancel a closure", () => {
    const { main, supply, chain, channel } = setUp();
    supply.removeMember("dyna");
    main.clock.advance(DAY + HOUR);
    main.run("bolt", op("channel.requestClose", { channel }));
    main.run("acme", anchorChangesOp(chain.changes, channel));
    expect(supply.record.status).toBe("CLOSING");
  });

  test("H-11 votes to close lapse when the members change, so a removal neither closes nor blocks closing", () => {
    const { main, supply, channel } = setUp();
    const vote = (name: string) => codeOf(main.send(name, op("channel.close", { channel, approves: true })));
    const remaining = ["acme", "bolt", "cast"];
    for (const name of remaining) vote(name);
    main.run("flux", supply.joinOp("flux"));
    expect(supply.record.closeVotes).toHaveLength(3);
    supply.removeMember("dyna");
    supply.anchor();
    expect(supply.record.status).toBe("OPEN");
    expect(remaining.map(vote)).toEqual(["ok", "ok", "ok"]);
    expect(supply.record.closure?.reason).toBe("agreement");
  });

  test("H-12 one honest block with two different quorums of signatures is not a fork", () => {
    const { main, chain, channel } = setUp();
    const [certificate, other] = [
      [0, 1, 2],
      [1, 2, 3],
    ].map(
      (signerIndexes) => new ForgedState(chain, [], { signerIndexes, time: chain.start.time }).certificate,
    );
    const report = op("channel.reportFork", {
      channel,
      certificate: must(certificate, "a certificate"),
      other,
    });
    expect(codeOf(main.send("flux", report))).toBe("NO_FORK");
  });

  test("H-12 one Byzantine validator cannot close the channel with a conflicting state", () => {
    const { main, supply, chain, channel } = setUp();
    supply.anchor();
    const honest = chain.certificate;
    const { certificate } = new ForgedState(chain, [], { height: honest.height, signerIndexes: [0] });
    const reports = [
      { certificate, other: undefined },
      { certificate, other: honest },
      { certificate: honest, other: certificate },
    ].map((it) => codeOf(main.send("flux", op("channel.reportFork", { channel, ...it }))));
    expect(reports).toEqual(["CERTIFICATE_INVALID", "CERTIFICATE_INVALID", "CERTIFICATE_INVALID"]);
  });

  test("H-6 H-12 validators that have left can sign neither a fork, nor a withdrawal, nor a set change", () => {
    const { main, supply, chain, channel } = setUp();
    supply.deliverDeposit(supply.deposit("acme", 500));
    const by = chain.validators;
    for (const name of ["bolt", "cast", "dyna"]) supply.removeMember(name);
    supply.anchor();
    const key = { channel, seq: 1 };
    const signerIndexes = [0, 1, 2, 3].filter((i) => by[i]?.signer !== signerNamed("acme/supply"));
    for (const epoch of [0, chain.epoch]) {
      const forgery = { by, signerIndexes, epoch, height: main.require(channelAnchors, channel).height };
      const forged = new ForgedState(chain, [pendingEntry(main, key, "bolt", 500)], forgery);
      const attacks = [
        op("channel.reportFork", { channel, certificate: forged.certificate, other: undefined }),
        receiveOp(forged, key),
        anchorChangesOp([forgedChange(chain, { ...forgery, next: by })], channel),
      ];
      expect(attacks.map((it) => codeOf(main.send("bolt", it)))).toEqual(
        attacks.map(() => "CERTIFICATE_INVALID"),
      );
    }
  });

  test("H-14 the closure of another channel does not pause this one", () => {
    const { main, chain } = setUp();
    const other = TestChannel.open(main, { name: "other", members: ["flux"] });
    main.run("flux", op("channel.close", { channel: other.id, approves: true }));
    expect(codeOf(chain.send("acme", confirmClosureOp(main, other.id)))).toBe("STATE_PROOF_INVALID");
  });
});
