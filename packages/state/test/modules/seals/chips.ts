import { createECDH, createPrivateKey, type KeyObject, sign } from "node:crypto";
import { must, normalizeP256, p256SignatureToDer, portableSigner } from "@touchmark/core";
import type { Chain } from "@touchmark/engine";
import { type ChipReading, type ChipResponse, counterDigest } from "../../../src/modules/units/seals/chip.ts";
import type { Chip } from "../../../src/records/seals.ts";
import { digestOf } from "../../support/parties.ts";

export type Profile = "challenge" | "counter";
type Algorithm = "ed25519" | "p256";

/** Hardware can return a P-256 signature in any of these encodings. */
type Form = "der" | "raw" | "high" | "low";

const ED25519_PKCS8 = Buffer.from("302e020100300506032b657004220420", "hex");
/** The order n of the P-256 group. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

function p256Key(secret: Uint8Array): { readonly key: KeyObject; readonly publicKey: Uint8Array } {
  const ecdh = createECDH("prime256v1");
  ecdh.setPrivateKey(secret);
  const point = ecdh.getPublicKey();
  const text = (from: number) => point.subarray(from, from + 32).toString("base64url");
  const jwk = {
    kty: "EC",
    crv: "P-256",
    x: text(1),
    y: text(33),
    d: Buffer.from(secret).toString("base64url"),
  };
  return {
    key: createPrivateKey({ key: jwk, format: "jwk" }),
    publicKey: ecdh.getPublicKey(null, "compressed"),
  };
}

function ed25519Key(seed: Uint8Array): { readonly key: KeyObject; readonly publicKey: Uint8Array } {
  const key = createPrivateKey({ key: Buffer.concat([ED25519_PKCS8, seed]), format: "der", type: "pkcs8" });
  const { x } = key.export({ format: "jwk" });
  return { key, publicKey: Buffer.from(must(x, "a public key"), "base64url") };
}

/** The equivalent signature with high s. */
export function withHighS(raw: Uint8Array): Uint8Array {
  const low = must(normalizeP256(raw), "a signature");
  const s = BigInt(`0x${Buffer.from(low.subarray(32)).toString("hex")}`);
  const twin = (ORDER - s).toString(16).padStart(64, "0");
  return new Uint8Array(Buffer.concat([low.subarray(0, 32), Buffer.from(twin, "hex")]));
}

/** A simulated chip that signs with OpenSSL, independently of the ledger's cryptography. */
export class TestChip {
  counter = 0;
  tampered = false;
  form: Form = "der";
  /** OpenSSL's P-256 signatures are random, so a story with a recorded root cannot use them. */
  isDeterministic = false;
  readonly name: string;
  readonly profile: Profile;
  readonly algorithm: Algorithm;
  readonly publicKey: Uint8Array;
  private readonly key: KeyObject;

  constructor(
    name: string,
    { profile = "counter", algorithm = "p256" }: { profile?: Profile; algorithm?: Algorithm } = {},
  ) {
    const seed = digestOf(`chip ${name}`);
    const keyPair = algorithm === "p256" ? p256Key(seed) : ed25519Key(seed);
    this.name = name;
    this.profile = profile;
    this.algorithm = algorithm;
    this.key = keyPair.key;
    this.publicKey = new Uint8Array(keyPair.publicKey);
  }

  get uid(): Uint8Array {
    return digestOf(`uid of ${this.name}`).slice(0, 7);
  }

  get chip(): Extract<Chip, { kind: Profile }> {
    return { kind: this.profile, algorithm: this.algorithm, key: this.publicKey };
  }

  signature(message: Uint8Array): Uint8Array {
    if (this.algorithm === "ed25519") return new Uint8Array(sign(null, message, this.key));
    if (this.isDeterministic) {
      const signer = portableSigner({ algorithm: "p256", bytes: digestOf(`chip ${this.name}`) });
      return p256SignatureToDer(signer.sign(message));
    }
    if (this.form === "der") return new Uint8Array(sign("sha256", message, this.key));
    const raw = sign("sha256", message, { key: this.key, dsaEncoding: "ieee-p1363" });
    if (this.form === "high") return withHighS(new Uint8Array(raw));
    return this.form === "low"
      ? must(normalizeP256(new Uint8Array(raw)), "a signature")
      : new Uint8Array(raw);
  }

  /** Signs the digest. A counter chip increments its counter first, as hardware does. */
  respond(chain: Pick<Chain, "hasher" | "chainId">, digest: Uint8Array): ChipResponse {
    if (this.profile === "challenge") return { kind: "challenge", signature: this.signature(digest) };
    this.counter++;
    const reading: ChipReading = { counter: this.counter, tampered: this.tampered };
    return { kind: "counter", signature: this.signature(counterDigest(chain, digest, reading)), ...reading };
  }
}
