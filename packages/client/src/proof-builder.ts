/**
 * N-98: builds the proofs of possession and the commitments that operations carry. A commitment is a salted
 * hash of data that is revealed later. Both include the chain id and the account, so no other party can reuse
 * them.
 */
import { type Digest, type Id, portableHasher, type Signer } from "@touchmark/core";
import {
  type Applicant,
  bidCommitment,
  claimDigest,
  firstKeyBinding,
  possessionDigest,
  recoveryKeyBinding,
} from "@touchmark/state";

type Bid = Parameters<typeof bidCommitment>[1];

export class ProofBuilder {
  private readonly chain: { readonly chainId: string; readonly hasher: typeof portableHasher };

  constructor(chainId: string) {
    this.chain = { chainId, hasher: portableHasher };
  }

  /** Proof of possession for `participant.register`. Omit the registrar for self-registration. */
  firstKey(signer: Signer, applicant: Applicant, registrar?: Id<"acct">): Uint8Array {
    return this.possession("participant", signer, firstKeyBinding(applicant, registrar));
  }

  /** Proof of possession for `participant.rotate` and `participant.recover`. */
  participantKey(signer: Signer, participant: Id<"acct">): Uint8Array {
    return this.possession("participant", signer, participant);
  }

  /** Proof of possession for `participant.setRecoveryKey`. */
  recoveryKey(signer: Signer, participant: Id<"acct">): Uint8Array {
    return this.possession("participant", signer, recoveryKeyBinding(participant));
  }

  /** Proof of possession for `machine.register` and `machine.rotate`. */
  machineKey(signer: Signer, owner: Id<"acct">): Uint8Array {
    return this.possession("machine", signer, owner);
  }

  /** Proof of possession for `session.grant`. */
  sessionKey(signer: Signer, grantor: Id<"acct">): Uint8Array {
    return this.possession("session", signer, grantor);
  }

  /** Proof of possession for `validator.rotate` and for a proposal that adds a validator. */
  validatorKey(signer: Signer, participant: Id<"acct">): Uint8Array {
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

  private possession(
    keyKind: "participant" | "machine" | "session" | "validator",
    signer: Signer,
    binding: Uint8Array,
  ): Uint8Array {
    return signer.sign(possessionDigest(this.chain, keyKind, signer.publicKey, binding));
  }
}
