/** Fast, insecure replacements for SHA-256 and Ed25519. For simulation only. */
import {
  type DigestSigner,
  isValidatorKey,
  VALIDATOR_KEY_BYTES,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  bytesToKey,
  DIGEST_BYTES,
  type Digest,
  type Hasher,
  must,
  type Prng,
  pairOutputBuffer,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type SignedItem,
  toDigest,
} from "@touchmark/core";

/**
 * The simulator uses a fast, non-cryptographic 256-bit hash, because portable SHA-256 would dominate the run
 * time. Simulated adversaries do not search for collisions.
 *
 * The state is eight 32-bit words, called lanes (unrelated to consensus lanes). Each input word changes three
 * of them reversibly, which makes accidental collisions unlikely.
 */
const LANES = 8;
const WORD_BYTES = 4;
const FIRST_MULTIPLIER = 0x9e37_79b1;
const SECOND_MULTIPLIER = 0x85eb_ca77;
const LAST_PASSES = 4;

const INITIAL_STATE: readonly number[] = [
  0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19,
];

export class Mixer {
  private readonly lanes = new Int32Array(LANES);
  private at = 0;

  constructor() {
    this.reset();
  }

  reset(): this {
    for (let lane = 0; lane < LANES; lane++) {
      this.lanes[lane] = must(INITIAL_STATE[lane], "an initial lane value");
    }
    this.at = 0;
    return this;
  }

  private word(word: number): void {
    const lanes = this.lanes;
    const lane = this.at;
    const next = (lane + 1) & (LANES - 1);
    const far = (lane + 3) & (LANES - 1);
    let mixed = Math.imul((lanes[lane] ?? 0) ^ word, FIRST_MULTIPLIER);
    mixed = Math.imul(mixed ^ (mixed >>> 15), SECOND_MULTIPLIER);
    mixed ^= mixed >>> 13;
    lanes[lane] = mixed;
    lanes[next] = (lanes[next] ?? 0) + mixed;
    lanes[far] = (lanes[far] ?? 0) ^ ((mixed << 7) | (mixed >>> 25));
    this.at = next;
  }

  /** Absorbs the bytes, followed by their length. */
  absorb(bytes: Uint8Array): this {
    const alignedLength = bytes.length - (bytes.length % WORD_BYTES);
    let at = 0;
    for (; at < alignedLength; at += WORD_BYTES) {
      const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
      this.word(low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24));
    }
    let rest = 0;
    for (; at < bytes.length; at++) rest = (rest << 8) | (bytes[at] ?? 0);
    this.word(rest);
    this.word(bytes.length);
    return this;
  }

  private diffuse(): void {
    for (let step = 0; step < LAST_PASSES * LANES; step++) this.word(step);
  }

  digest(): Digest {
    this.diffuse();
    const bytes = new Uint8Array(DIGEST_BYTES);
    this.write(bytes, 0);
    return toDigest(bytes);
  }

  /** Writes 32 bytes of output. Each further call writes the next 32. */
  squeeze(target: Uint8Array, offset: number): void {
    this.diffuse();
    this.write(target, offset);
  }

  private write(target: Uint8Array, offset: number): void {
    let at = offset;
    for (let lane = 0; lane < LANES; lane++) {
      const word = this.lanes[lane] ?? 0;
      target[at] = word;
      target[at + 1] = word >>> 8;
      target[at + 2] = word >>> 16;
      target[at + 3] = word >>> 24;
      at += WORD_BYTES;
    }
  }
}

const mixer = new Mixer();

export const simHasher: Hasher = {
  sha256: (bytes) => mixer.reset().absorb(bytes).digest(),
  sha256Pairs(level, output) {
    const digests = pairOutputBuffer(level, output);
    for (let at = 0; at < level.length; at += 2 * DIGEST_BYTES) {
      const pair = level.subarray(at, at + 2 * DIGEST_BYTES);
      mixer
        .reset()
        .absorb(pair)
        .squeeze(digests, at / 2);
    }
    return digests;
  },
};

/**
 * Simulated signatures based on a keyed hash, which cost no more than a digest. Only this class holds the
 * secrets, and each host gets a signer for its own key only, so adversaries cannot forge signatures.
 */
export class SimSignatures implements SignatureVerifier {
  private readonly secrets = new Map<string, Uint8Array>();
  /** Fast path: most lookups pass the same array object that `createKey` returned. */
  private readonly secretsByArray = new Map<Uint8Array, Uint8Array>();
  private readonly mixer = new Mixer();
  private readonly expected = new Uint8Array(SIGNATURE_BYTES);

  createKey(prng: Prng): ValidatorKey {
    const key = prng.bytes(VALIDATOR_KEY_BYTES);
    const secret = prng.bytes(VALIDATOR_KEY_BYTES);
    this.secrets.set(bytesToKey(key), secret);
    this.secretsByArray.set(key, secret);
    return must(isValidatorKey(key) ? key : undefined, "a key");
  }

  signerOf(key: ValidatorKey): DigestSigner {
    const secret = must(this.secretOf(key), "the secret of a key from createKey");
    return {
      algorithm: "ed25519",
      publicKey: key,
      sign: (message) => {
        const signature = new Uint8Array(SIGNATURE_BYTES);
        this.compute(secret, message, signature);
        return signature;
      },
    };
  }

  verify(item: SignedItem): boolean {
    const { publicKey, message, signature } = item;
    const secret = this.secretOf(publicKey);
    if (secret === undefined || signature.length !== SIGNATURE_BYTES) return false;
    const { expected } = this;
    this.compute(secret, message, expected);
    for (let at = 0; at < SIGNATURE_BYTES; at++) if (expected[at] !== signature[at]) return false;
    return true;
  }

  verifyBatch(items: readonly SignedItem[]): Uint8Array {
    const results = new Uint8Array(items.length);
    items.forEach((item, slot) => {
      if (this.verify(item)) results[slot] = 1;
    });
    return results;
  }

  private secretOf(key: Uint8Array): Uint8Array | undefined {
    return this.secretsByArray.get(key) ?? this.secrets.get(bytesToKey(key));
  }

  private compute(secret: Uint8Array, message: Uint8Array, target: Uint8Array): void {
    this.mixer.reset().absorb(secret).absorb(message);
    for (let at = 0; at < SIGNATURE_BYTES; at += SIGNATURE_BYTES / 2) this.mixer.squeeze(target, at);
  }
}
