/** N-603: a UNTP passport as a W3C Verifiable Credential 2.0 that is secured with JOSE and carries its proof. */
import { InputError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import {
  designTitle,
  isEndorsed,
  type LightOptions,
  openPassportProof,
  type PassportParty,
  type PassportProof,
  type TrustPoint,
} from "@touchmark/client/light";
import { timeToText } from "@touchmark/client/text";
import { equalBytes } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { base64url } from "jose";
import { recordUri } from "../record-uri.ts";
import { keyIdOf } from "./did-web.ts";
import { type ProvenPassport, readProvenPassport } from "./proven-passport.ts";
import { CLAIMS_VERSION, untpParty, untpSubject } from "./untp.ts";
import { warningCodes, warningText } from "./warnings.ts";

export const CREDENTIAL_MEDIA_TYPE = "application/vc+jwt";
export const JWS_HEADER = { alg: "EdDSA", typ: "vc+jwt", cty: "vc" } as const;

const CONTEXTS = [
  "https://www.w3.org/ns/credentials/v2",
  "https://test.uncefact.org/vocabulary/untp/dpp/0.6.0/",
  // The data model requires this context, in last place, for terms that no other context defines.
  "https://www.w3.org/ns/credentials/undefined-terms/v2",
];

/** N-605: what the ledger proves about the key that signs a credential. */
type IssuerRole = "maker" | "designer" | "third party";

const ROLE_TEXT: Readonly<Record<IssuerRole, string>> = {
  maker: "Issued by the unit's maker.",
  designer: "Issued by a designer of the unit, not by its maker.",
  "third party": "Issued by a third party. The signing key is not that of the unit's maker or designer.",
};

export interface CredentialInput {
  /** A passport proof of a unit, from `exportPassport`. */
  readonly proof: unknown;
  readonly trusted: TrustPoint;
  readonly crypto?: LightOptions | undefined;
  /** The issuer's `did:web`. */
  readonly did: string;
  /** The address of a resolver, a node or a static passport. The product's id is built from it. */
  readonly baseUrl: string;
  /** From `endorse`, if the signing key is that of a company's server. */
  readonly endorsement?: string | undefined;
}

export interface CredentialContents {
  readonly passport: ProvenPassport;
  readonly did: string;
  readonly role: IssuerRole;
  /** The maker or designer whose key signs. Undefined for a third party. */
  readonly party: PassportParty | undefined;
}

async function findIssuer(
  source: PassportProof,
  { product, time }: ProvenPassport,
  key: Uint8Array,
  endorsement: string | undefined,
) {
  for (const party of [product.maker, ...product.design.designers]) {
    const { value } = await source.read(participants, party.id);
    if (value === undefined) continue;
    if (
      equalBytes(value.key, key) ||
      isEndorsed(source.chain, endorsement, { key, by: value.key, at: time })
    ) {
      return { party, role: party === product.maker ? "maker" : "designer" } as const;
    }
  }
  return { party: undefined, role: "third party" } as const;
}

/** Verifies the proof and derives the credential from it. The same input always gives the same credential. */
export async function deriveCredential(input: CredentialInput, publicKey: Uint8Array) {
  const { proof, trusted, crypto, did, baseUrl, endorsement } = input;
  const source = await openPassportProof(trusted, proof, crypto);
  if (!("unit" in source.subject)) {
    throw new InputError("the ledger proof is that of a seal", "Use the proof of the seal's unit.");
  }

  const passport = await readProvenPassport(source, source.subject.unit);
  const { product, time, chainId } = passport;
  const { party, role } = await findIssuer(source, passport, publicKey, endorsement);

  const credential = {
    "@context": CONTEXTS,
    type: ["DigitalProductPassport", "VerifiableCredential"],
    id: `${recordUri("unit", product.id)}:passport:${passport.authenticity.height}:${did}`,
    name: `Product passport of ${designTitle(product.design)}, serial number ${product.unit.serial}`,
    description: [warningText(warningCodes(passport)) ?? [], ROLE_TEXT[role]].flat().join(" "),
    issuer: {
      type: ["CredentialIssuer"],
      id: did,
      // A third party cannot choose a name, so it cannot pose as the maker.
      name: party?.name ?? did,
      issuerAlsoKnownAs: party && [untpParty(party)],
    },
    validFrom: timeToText(time),
    credentialSubject: untpSubject(passport, baseUrl),
    evidence: [
      {
        type: ["TouchmarkLedgerProof"],
        chainId,
        claimsVersion: CLAIMS_VERSION,
        issuerRole: role,
        endorsement,
        ledgerProof: proof,
      },
    ],
  };

  const contents: CredentialContents = { passport, did, role, party };
  return { credential, contents };
}

/** Returns the credential as a compact JWS. */
export async function issueCredential(
  input: CredentialInput,
  signer: AsyncSigner,
): Promise<CredentialContents & { readonly jwt: string }> {
  const { credential, contents } = await deriveCredential(input, signer.publicKey);
  const header = { ...JWS_HEADER, kid: await keyIdOf(input.did, signer.publicKey) };
  // jose signs only with a key that it holds, and a signer may keep its key in hardware.
  const signed = [header, credential].map((it) => base64url.encode(JSON.stringify(it))).join(".");
  const signature = await signer.sign(new TextEncoder().encode(signed));
  return { ...contents, jwt: `${signed}.${base64url.encode(signature)}` };
}
