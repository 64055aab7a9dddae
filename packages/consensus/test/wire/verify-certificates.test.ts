import * as core from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import {
  at,
  batch,
  CHAIN,
  COMMITTEE,
  certificate,
  chainOfPrepared,
  committed,
  custom,
  cutAt,
  cutDigestOf,
  digestOf,
  EPOCH,
  finalBody,
  finality,
  height,
  indexAt,
  newView,
  prepared,
  preprepare,
  signerAt,
  signersOf,
  verifierOf,
  view,
  viewChange,
  vote,
} from "./signed-world.ts";

const VERIFIER = verifierOf();
const code = (message: consensus.Message): string => {
  const result = VERIFIER.verify(message);
  return core.isRejection(result) ? result.code : "verified";
};

describe("individual signatures", () => {
  test("M-2 an index outside the committee is rejected before signatures are checked", () => {
    const outside = consensus.VALIDATORS_MAX - 1;
    const message = { ...vote("prepare"), validator: outside } as consensus.Message;
    expect(COMMITTEE.isIndex(outside)).toBe(false);
    expect(code(message)).toBe("UNKNOWN_VALIDATOR");
  });

  test("M-2 a vote with another validator's index or signature is rejected", () => {
    for (const kind of ["prepare", "commit"] as const) {
      expect(code({ ...vote(kind), validator: indexAt(1) })).toBe("BAD_SIGNATURE");
      expect(code({ ...vote(kind), signature: vote(kind, 1).signature })).toBe("BAD_SIGNATURE");
    }
  });

  test("M-3 a custom message may have any number of signers, and each signs all its fields", () => {
    for (const by of [[], [2], [0, 1, 2, 3]]) expect(code(custom(by))).toBe("verified");
    expect(code(custom([1, 1]))).toBe("SIGNERS_NOT_ASCENDING");
    for (const change of [
      { name: "precommit" },
      { view: view(2) },
      { height: height(13) },
      { body: Uint8Array.of(8) },
    ])
      expect(code({ ...custom(), ...change })).toBe("BAD_SIGNATURE");
  });

  test("P-5 PRE-PREPARE and NEW-VIEW must be signed by the view's leader", () => {
    expect(COMMITTEE.leaderOf(view(1))).toBe(1);
    expect(code(preprepare())).toBe("verified");
    expect(code(preprepare(undefined, 2))).toBe("BAD_SIGNATURE");
    expect(code(newView(undefined, 1))).toBe("BAD_SIGNATURE");
  });

  test("S-3 a batch must be signed by its lane's owner, in any epoch", () => {
    const original = batch(1);
    expect(code({ kind: "batch", batch: { ...original, lane: batch(2).lane } })).toBe("BAD_SIGNATURE");
    const laterEpoch = { ...batch(1), epoch: core.Epoch.of(99) };
    const signature = signerAt(1).sign(consensus.batchDigest(CHAIN, laterEpoch));
    expect(code({ kind: "batch", batch: { ...laterEpoch, signature } })).toBe("verified");
  });

  test("S-5 evidence is rejected if either batch has an invalid signature", () => {
    const good = batch();
    const bad = { ...batch(0, 7, 901), head: at(902) };
    expect(code({ kind: "evidence", first: good, second: batch(0, 7, 901) })).toBe("verified");
    expect(code({ kind: "evidence", first: good, second: bad })).toBe("BAD_SIGNATURE");
    expect(code({ kind: "evidence", first: bad, second: good })).toBe("BAD_SIGNATURE");
    expect(code({ kind: "evidence", first: bad, second: undefined })).toBe("BAD_SIGNATURE");
  });
});

/** Wraps signers in the messages that carry a prepare certificate. */
function messagesWith(signers: readonly consensus.Signer[]): readonly consensus.Message[] {
  const pc = { ...certificate(digestOf("parent"), 11), signers };
  return [preprepare(pc)];
}

describe("certificates", () => {
  const digest = consensus.voteDigest(CHAIN, "prepare", certificate(digestOf("parent"), 11));
  const cases: readonly (readonly [label: string, by: readonly number[], code: string])[] = [
    ["a quorum of signers", [0, 1, 2], "verified"],
    ["all signers", [0, 1, 2, 3], "verified"],
    ["one signer too few", [0, 1], "SHORT_QUORUM"],
    ["one signer twice", [0, 1, 1], "SIGNERS_NOT_ASCENDING"],
    ["one signer three times", [2, 2, 2], "SIGNERS_NOT_ASCENDING"],
    ["signers out of order", [1, 0, 2], "SIGNERS_NOT_ASCENDING"],
  ];
  test.each(cases)("M-2 %s in a prepare certificate", (_, by, expected) => {
    for (const message of messagesWith(signersOf(digest, by))) expect(code(message)).toBe(expected);
  });

  test.each(cases)("M-2 %s in a finality certificate", (_, by, expected) => {
    expect(code({ kind: "finality", finality: finality(10, by) })).toBe(expected);
    expect(code({ kind: "block", cut: cutAt(10), finality: finality(10, by), batches: [] })).toBe(expected);
    expect(code({ kind: "viewChange", ...viewChange(1, 2, { finality: finality(10, by) }) })).toBe(expected);
  });

  test("M-2 a signer outside the committee or with a copied signature is rejected", () => {
    const good = signersOf(digest, [0, 1]);
    const outside = { validator: 7, signature: core.must(good[0], "signer").signature } as consensus.Signer;
    expect(code(preprepare({ ...certificate(digestOf("parent"), 11), signers: [...good, outside] }))).toBe(
      "UNKNOWN_VALIDATOR",
    );
    const copied = { validator: indexAt(2), signature: core.must(good[1], "signer").signature };
    expect(code(preprepare({ ...certificate(digestOf("parent"), 11), signers: [...good, copied] }))).toBe(
      "BAD_SIGNATURE",
    );
  });

  test("M-2 COMMIT signatures do not form a prepare certificate", () => {
    const point = certificate(digestOf("parent"), 11);
    const signers = signersOf(consensus.voteDigest(CHAIN, "commit", point), [0, 1, 2]);
    expect(code(preprepare({ ...point, signers }))).toBe("BAD_SIGNATURE");
  });

  test("P-1 the parent certificate must match the view, the parent height and the parent digest", () => {
    const parent = digestOf("parent");
    expect(code(preprepare(certificate(parent, 11, 0)))).toBe("CERTIFICATE_MISMATCH");
    expect(code(preprepare(certificate(parent, 11, 2)))).toBe("CERTIFICATE_MISMATCH");
    expect(code(preprepare(certificate(parent, 10)))).toBe("CERTIFICATE_MISMATCH");
    expect(code(preprepare(certificate(parent, 12)))).toBe("CERTIFICATE_MISMATCH");
    expect(code(preprepare(certificate(digestOf("another"), 11)))).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 a block's certificate must match its cut, and its batches must be validly signed", () => {
    const wrong = [
      { cut: cutAt(11), finality: finality(10) },
      { cut: cutAt(10, digestOf("other")), finality: finality(10) },
      { cut: { ...cutAt(10), height: height(11) }, finality: finality(10) },
    ];
    for (const it of wrong) expect(code({ kind: "block", ...it, batches: [] })).toBe("CERTIFICATE_MISMATCH");
    const forged = { ...batch(1), head: at(999) };
    expect(code({ kind: "block", cut: cutAt(10), finality: finality(10), batches: [batch(2), forged] })).toBe(
      "BAD_SIGNATURE",
    );
  });

  test("P-3 FINAL votes for different states do not form a certificate", () => {
    const [a, b] = [finalBody(), { ...finalBody(), stateRoot: digestOf("wrong state") }];
    const two = signersOf(consensus.finalDigest(CHAIN, a), [0, 1]);
    const third = signersOf(consensus.finalDigest(CHAIN, b), [2]);
    expect(code({ kind: "finality", finality: { ...a, signers: [...two, ...third] } })).toBe("BAD_SIGNATURE");
  });

  test("P-6 a commit certificate needs a quorum of COMMIT signatures", () => {
    const { kind, signers, ...point } = committed();
    expect(code({ kind, signers, ...point })).toBe("verified");
    expect(code(committed([0, 1]))).toBe("SHORT_QUORUM");
    const prepares = signersOf(consensus.voteDigest(CHAIN, "prepare", point), [0, 1, 3]);
    expect(code({ kind, signers: prepares, ...point })).toBe("BAD_SIGNATURE");
    expect(code({ kind, signers, ...point, view: view(2) })).toBe("BAD_SIGNATURE");
  });
});

const changeWith = (carried: readonly consensus.Prepared[]): consensus.Message => ({
  kind: "viewChange",
  ...viewChange(1, 2, { prepared: carried }),
});

describe("VIEW-CHANGE", () => {
  test.each([-1, 1])(
    "M-5 a valid finality certificate is rejected if its epoch differs by %i",
    (distance) => {
      const body = { ...finality(), epoch: core.Epoch.of(EPOCH + distance), validatorsSince: core.Epoch.min };
      const other = { ...body, signers: signersOf(consensus.finalDigest(CHAIN, body), [0, 1, 3]) };
      const committeeOf = (it: core.Epoch) => new consensus.Committee(it, COMMITTEE.keys);
      const verifier = new consensus.MessageVerifier(CHAIN, committeeOf, nativeVerifier);
      const mismatch = { code: "CERTIFICATE_MISMATCH" };
      expect(verifier.verify({ kind: "finality", finality: other })).toMatchObject({ kind: "finality" });
      // The sender's signature still fits, so a leader can make this exchange in another validator's message.
      const change = { ...viewChange(1), finality: other };
      expect(verifier.verify({ kind: "viewChange", ...change })).toMatchObject(mismatch);
      expect(verifier.verify(newView([viewChange(0), change, viewChange(3)]))).toMatchObject(mismatch);
    },
  );

  test("P-4 may carry only certificates of lower views", () => {
    const parent = finality().digest;
    expect(code(changeWith([prepared(11, parent, 1)]))).toBe("verified");
    expect(code(changeWith([prepared(11, parent, 2)]))).toBe("CERTIFICATE_MISMATCH");
    expect(code(changeWith([prepared(11, parent, 3)]))).toBe("CERTIFICATE_MISMATCH");
  });

  test("P-4 each certificate must match its cut, height and epoch", () => {
    const good = prepared(11, finality().digest);
    const wrong: readonly consensus.Prepared[] = [
      { ...good, cut: cutAt(11, digestOf("other parent")) },
      { ...good, cut: { ...good.cut, height: height(12) } },
      { ...good, certificate: certificate(cutDigestOf(good.cut), 12) },
      { ...good, certificate: certificate(digestOf("another cut"), 11) },
      { ...good, certificate: { ...good.certificate, epoch: core.Epoch.of(EPOCH - 1) } },
    ];
    for (const it of wrong) expect(code(changeWith([it]))).toBe("CERTIFICATE_MISMATCH");
  });

  test("P-4 each certificate needs a quorum of valid signatures", () => {
    const good = prepared(11, finality().digest);
    const short = { ...good, certificate: certificate(cutDigestOf(good.cut), 11, 1, [0, 1]) };
    expect(code(changeWith([short]))).toBe("SHORT_QUORUM");
    const [first, second] = chainOfPrepared();
    const forged = {
      ...core.must(second, "second"),
      certificate: { ...core.must(second, "second").certificate, view: view(1) },
    };
    expect(code(changeWith([core.must(first, "first"), forged]))).toBe("BAD_SIGNATURE");
  });

  test("P-4 certificates cannot be removed or added after signing", () => {
    const complete = viewChange(1);
    expect(code({ kind: "viewChange", ...complete, prepared: complete.prepared.slice(0, 1) })).toBe(
      "BAD_SIGNATURE",
    );
    expect(code({ kind: "viewChange", ...complete, finality: undefined })).toBe("BAD_SIGNATURE");
    expect(
      code({ kind: "viewChange", ...viewChange(1, 2, { prepared: [] }), prepared: complete.prepared }),
    ).toBe("BAD_SIGNATURE");
    // The signature covers what is certified, so a different quorum for the same value is valid.
    expect(code({ kind: "viewChange", ...complete, finality: finality(10, [0, 1, 2]) })).toBe("verified");
  });
});

describe("NEW-VIEW", () => {
  const empty = (by: number, v = 2) => viewChange(by, v, { prepared: [] });
  test("P-4 needs a quorum of VIEW-CHANGEs for its view, sorted by validator", () => {
    expect(code(newView([empty(0), empty(1), empty(3)]))).toBe("verified");
    expect(code(newView([empty(0), empty(1), empty(2), empty(3)]))).toBe("verified");
    expect(code(newView([empty(0), empty(1)]))).toBe("SHORT_QUORUM");
    expect(code(newView([empty(0), empty(1), empty(1)]))).toBe("SIGNERS_NOT_ASCENDING");
    expect(code(newView([empty(1), empty(0), empty(3)]))).toBe("SIGNERS_NOT_ASCENDING");
    for (const v of [1, 3])
      expect(code(newView([empty(0), empty(1), empty(3, v)]))).toBe("CERTIFICATE_MISMATCH");
    const otherEpoch = { ...empty(3), epoch: core.Epoch.of(EPOCH + 1) };
    expect(code(newView([empty(0), empty(1), otherEpoch]))).toBe("CERTIFICATE_MISMATCH");
  });

  test("M-2 an unknown epoch is reported before the VIEW-CHANGEs are checked", () => {
    expect(code({ ...newView(), epoch: core.Epoch.of(EPOCH + 1) })).toBe("UNKNOWN_EPOCH");
  });

  test("P-4 each embedded VIEW-CHANGE is fully verified", () => {
    const forged = { ...empty(3), finality: finality(11) };
    expect(code(newView([empty(0), empty(1), forged]))).toBe("BAD_SIGNATURE");
    const higher = viewChange(3, 2, { prepared: [prepared(11, finality().digest, 2)] });
    expect(code(newView([empty(0), empty(1), higher]))).toBe("CERTIFICATE_MISMATCH");
    const short = viewChange(3, 2, { finality: finality(10, [0, 1]) });
    expect(code(newView([empty(0), empty(1), short]))).toBe("SHORT_QUORUM");
  });

  test("P-4 the chosen cuts are covered by the leader's signature", () => {
    const complete = newView();
    expect(code({ ...complete, chosen: complete.chosen.slice(0, 1) })).toBe("BAD_SIGNATURE");
    expect(code({ ...complete, chosen: [] })).toBe("BAD_SIGNATURE");
  });
});

test("Y-1 a block's certificate must name the height of its cut", () => {
  const body = { ...finalBody(10), height: height(11) };
  const signers = signersOf(consensus.finalDigest(CHAIN, body), [0, 2, 3]);
  expect(code({ kind: "block", cut: cutAt(10), finality: { ...body, signers }, batches: [] })).toBe(
    "CERTIFICATE_MISMATCH",
  );
});

test("K-5 a prepare certificate outside a message needs a quorum of valid signatures", () => {
  const valid = certificate(digestOf("cut"), 11);
  expect(VERIFIER.isPrepareCertificate(valid)).toBe(true);
  expect(VERIFIER.isPrepareCertificate({ ...valid, signers: valid.signers.slice(1) })).toBe(false);
  expect(VERIFIER.isPrepareCertificate({ ...valid, digest: digestOf("another cut") })).toBe(false);
});

test("M-5 a ping has no signing epoch, so a peer in any epoch can send one", () => {
  expect(
    consensus.signingEpoch({ kind: "ping", nonce: at(5), epoch: EPOCH, view: view(1), height: height(12) }),
  ).toBeUndefined();
});
