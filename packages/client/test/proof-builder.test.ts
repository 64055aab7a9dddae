import { Amount, Nanos, portableHasher, portableVerifier, toId, utf8ToBytes } from "@touchmark/core";
import { keyFromSeed, signerOf } from "@touchmark/light";
import { firstKeyBinding, possessionDigest } from "@touchmark/state";
import { expect, test } from "vitest";
import { ProofBuilder } from "../src/light/proof-builder.ts";

const CHAIN = { chainId: "mint-0123456789abcdef", hasher: portableHasher };
const statements = new ProofBuilder(CHAIN.chainId);
const signer = signerOf(keyFromSeed(new Uint8Array(32).fill(7)));
const digestOf = (text: string) => portableHasher.sha256(utf8ToBytes(text));
const ada = toId("acct", digestOf("Ada").slice(0, 20));
const ben = toId("acct", digestOf("Ben").slice(0, 20));

test("N-98 a first-key proof is bound to the chain, the legal entity and the registrar", () => {
  const applicant = { legalDigest: digestOf("register entry"), name: "Nova", country: "DE" };
  const signature = statements.firstKey(signer, applicant, ada);
  const isValid = (chain: typeof CHAIN, binding: Uint8Array) => {
    const message = possessionDigest(chain, "participant", signer.publicKey, binding);
    return portableVerifier.verify({ algorithm: "ed25519", publicKey: signer.publicKey, message, signature });
  };
  expect(isValid(CHAIN, firstKeyBinding(applicant, ada))).toBe(true);
  expect(isValid(CHAIN, firstKeyBinding(applicant, ben))).toBe(false);
  expect(isValid(CHAIN, firstKeyBinding({ ...applicant, legalDigest: digestOf("another") }, ada))).toBe(
    false,
  );
  expect(isValid({ ...CHAIN, chainId: "mint-other" }, firstKeyBinding(applicant, ada))).toBe(false);
});

test("N-98 claim and bid commitments depend on the account, the salt and the price", () => {
  const content = { contentDigest: digestOf("a hinge"), salt: digestOf("salt") };
  const claims = [
    statements.claim(ada, content),
    statements.claim(ben, content),
    statements.claim(ada, { ...content, salt: digestOf("other salt") }),
  ];
  const rfq = toId("rfq", digestOf("request").slice(0, 20));
  const bid = { rfq, bidder: ada, unitPrice: Amount.of(4_999), dueAt: Nanos.of(9n), salt: digestOf("salt") };
  const bids = [
    statements.bid(bid),
    statements.bid({ ...bid, bidder: ben }),
    statements.bid({ ...bid, salt: digestOf("other salt") }),
    statements.bid({ ...bid, unitPrice: Amount.of(5_000) }),
  ];
  const all = [...claims, ...bids].map((it) => Buffer.from(it).toString("hex"));
  expect(new Set(all).size).toBe(all.length);
  expect(statements.bid(bid)).toEqual(bids[0]);
});
