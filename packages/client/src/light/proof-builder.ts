/**
 * N-98: builds the proofs of possession and the commitments that operations carry. A commitment is a salted
 * hash of data that is revealed later. Both include the chain id and the account, so no other party can reuse
 * them.
 */
import { type Digest, type Id, portableHasher } from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import {
  type Applicant,
  bidCommitment,
  claimDigest,
  firstKeyBinding,
  possessionDigest,
  recoveryKeyBinding,
} from "@touchmark/state";

type Bid = Parameters<typeof bidCommitment>[1];

/** A proof of possession is a promise if the signer is asynchronous. */
export class ProofBuilder {
  private readonly chain: { readonly chainId: string; readonly hasher: typeof portableHasher };

  constructor(chainId: string) {
    this.chain = { chainId, hasher: portableHasher };
  }

  /** Proof of possession for `participant.register`. Omit the registrar for self-registration. */
  firstKey<Proof>(signer: AsyncSigner<Proof>, applicant: Applicant, registrar?: Id<"acct">): Proof {
    return this.possession("participant", signer, firstKeyBinding(applicant, registrar));
  }

  /** Proof of possession for `participant.rotate` and `participant.recover`. */
  participantKey<Proof>(signer: AsyncSigner<Proof>, participant: Id<"acct">): Proof {
    return this.possession("participant", signer, participant);
  }

  /** Proof of possession for a recovery key. `holder` is the participant's id, or its first key at a registration. */
  recoveryKey<Proof>(signer: AsyncSigner<Proof>, holder: Uint8Array): Proof {
    return this.possession("participant", signer, recoveryKeyBinding(holder));
  }

  /** Proof of possession for `machine.register` and `machine.rotate`. */
  machineKey<Proof>(signer: AsyncSigner<Proof>, owner: Id<"acct">): Proof {
    return this.possession("machine", signer, owner);
  }

  /** Proof of possession for `session.grant`. */
  sessionKey<Proof>(signer: AsyncSigner<Proof>, grantor: Id<"acct">): Proof {
    return this.possession("session", signer, grantor);
  }

  /** Proof of possession for `delegation.appoint` and `delegation.addDevice`. */
  deviceKey<Proof>(signer: AsyncSigner<Proof>, company: Id<"acct">): Proof {
    return this.possession("device", signer, company);
  }

  /** Proof of possession for `validator.rotate` and for a proposal that adds a validator. */
  validatorKey<Proof>(signer: AsyncSigner<Proof>, participant: Id<"acct">): Proof {
    return this.possession("validator", signer, participant);
  }

  /** Commitment for `design.claim`. Use a random salt and keep it until `design.register`. */
  claim(designer: Id<"acct">, content: { readonly contentDigest: Digest; readonly salt: Digest }): Digest {
    return claimDigest(this.chain, designer, content);
  }

  /** Commitment for `rfq.commit`. Use a random salt and keep it until `rfq.reveal`. */
  bid(bid: Bid): Digest {
    return bidCommitment(this.chain, bid);
  }

  private possession<Proof>(
    keyKind: "participant" | "machine" | "session" | "device" | "validator",
    signer: AsyncSigner<Proof>,
    binding: Uint8Array,
  ): Proof {
    return signer.sign(possessionDigest(this.chain, keyKind, signer.publicKey, binding));
  }
}
