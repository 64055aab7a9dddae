/** UNTP credentials and AAS nameplates, from real ledger records with real Merkle proofs. */
import { endorse, exportPassport, openPassportProof, PassportProof } from "@touchmark/client/light";
import {
  bytesToHex,
  type Id,
  idToText,
  type Json,
  MILLISECOND,
  must,
  Nanos,
  utf8ToBytes,
} from "@touchmark/core";
import {
  didDocument,
  issueCredential,
  nameplateEnvironment,
  readProvenPassport,
  verifyCredential,
} from "@touchmark/standards";
import { SINGLETON_KEY, storeKey, versions } from "@touchmark/state";
import { base64url, decodeJwt, decodeProtectedHeader, errors, jwtVerify } from "jose";
import { beforeAll, describe, expect, test } from "vitest";
import { keyOf, signerOf } from "../../../packages/state/test/support/parties.ts";
import { CertifiedLedger, validatorsNamed } from "../../support/certified-ledger.ts";
import { NATIVE_CRYPTO as crypto } from "../../support/memory-chain.ts";
import { finishSpreading, PassportFixture } from "../../support/passport-fixture.ts";
import { aasErrors, hasPassportSchemas, readOutside, schemaErrors } from "../../support/passport-schemas.ts";
import { afterReplacement } from "../../support/replaced-validators.ts";

const [DID, BASE_URL, GTIN] = ["did:web:mia.example", "https://id.mia.example", "09521234000013"];
const hasSchemas = hasPassportSchemas();

const world = new PassportFixture();
const VALIDATORS = validatorsNamed(...["Reg", "Reg2", "Cert", "Cert2"].map((it) => `validator of ${it}`));
/** This node shows private events to every reader. */
const { api, light } = new CertifiedLedger(world.ledger, VALIDATORS).excerptNode();
const { trusted } = light;

function makeUnits() {
  const sealed = () => world.sealed().unit;
  const units = { sound: sealed(), recalled: sealed(), stolen: sealed(), failed: sealed() };
  const prefix = { prefix: "9521234", holder: world.ledger.id("Mia"), predecessors: [] };
  world.mustSend("Reg", { kind: "gtin.confirmPrefix", ...prefix });
  world.mustSend("Mia", {
    kind: "gtin.assignUnits",
    gtin: GTIN,
    units: [{ unit: units.sound, serial: "A/1" }],
  });
  world.mustSend("Mia", world.inspectOp(units.sound, 100));
  world.sell(units.sound, "Mia", "Cy");
  const recall = { reason: "May crack", notice: undefined, certificates: [] };
  world.mustSend("Mia", { kind: "recall.open", source: { kind: "units", ids: [units.recalled] }, ...recall });
  world.mustSend("Mia", { kind: "unit.flag", unit: units.stolen, flag: "stolen" });
  world.mustSend("Mia", world.inspectOp(units.failed, 106));
  finishSpreading(world);
  return units;
}

const units = makeUnits();

function proofOf(unit: Id<"unit">) {
  const now = () => Number(world.ledger.now / MILLISECOND);
  return exportPassport(api, trusted, { unit }, { ...crypto, now });
}

async function issue(unit: Id<"unit">, by = "Mia", endorsement?: string): Promise<string> {
  const input = { proof: await proofOf(unit), trusted, crypto, did: DID, baseUrl: BASE_URL, endorsement };
  return (await issueCredential(input, signerOf(by))).jwt;
}

/** Untyped, so that a test can alter any part. */
function copyOf(json: unknown) {
  return JSON.parse(JSON.stringify(json));
}
type Untyped = ReturnType<typeof copyOf>;

function payloadOf(jwt: string): Untyped {
  return copyOf(decodeJwt(jwt));
}

function verify(jwt: string, owner = "Mia") {
  return verifyCredential(jwt, { trusted, crypto, resolve: () => didDocument(DID, keyOf(owner)) });
}

/** What a dishonest issuer can do: alter a credential and sign it properly. */
function signAltered(jwt: string, alter: (credential: Untyped) => unknown, by = "Mia"): string {
  const credential = payloadOf(jwt);
  alter(credential);
  const signed = `${jwt.split(".")[0]}.${base64url.encode(JSON.stringify(credential))}`;
  return `${signed}.${base64url.encode(signerOf(by).sign(utf8ToBytes(signed)))}`;
}

let sound: string;
let recalled: string;

beforeAll(async () => {
  [sound, recalled] = [await issue(units.sound), await issue(units.recalled)];
});

describe("a credential", () => {
  test("N-601 states the proven GTIN, maker and inspection, and nothing that the ledger lacks", () => {
    const { product, conformityClaim, materialsProvenance } = payloadOf(sound).credentialSubject;
    expect(product).toMatchObject({
      id: `${BASE_URL}/01/${GTIN}/21/A%2F1?token=${idToText("unit", units.sound)}`,
      registeredId: GTIN,
      serialNumber: "A/1",
      producedByParty: { name: "Mia" },
      characteristics: { authenticity: "genuine", warnings: [], inspectionResult: "PASS" },
    });
    expect(product).not.toHaveProperty("countryOfProduction");
    expect(conformityClaim).toMatchObject([{ conformance: true }, { conformance: true }]);
    expect(materialsProvenance).toEqual([{ type: ["Material"], name: "PA12" }]);
  });

  test.each([
    ["the maker's endorsement", "maker", "Mia", "Cy", 0n],
    ["an expired endorsement", "third party", "Mia", "Cy", -1n],
    ["the endorsement of another key", "third party", "Mia", "Reg", 0n],
    ["its own endorsement", "third party", "Cy", "Cy", 0n],
  ])("N-605 from a key with %s has the role %s", async (_, role, by, endorsed, timeLeft) => {
    const { time } = (await verify(await issue(units.sound))).passport;
    const endorsement = await endorse(light.chain, signerOf(by), keyOf(endorsed), Nanos.of(time + timeLeft));
    expect(await verify(await issue(units.sound, "Cy", endorsement), "Cy")).toMatchObject({ role });
  });

  test("N-603 does not name the owner, although the node disclosed the sale", async () => {
    const sale = (await api.thread(units.sound)).items.find((it) => it.kind === "unit.accepted");
    expect(sale?.disclosed).toBeDefined();
    expect(JSON.stringify(payloadOf(sound))).not.toContain(idToText("acct", world.ledger.id("Cy")));
  });

  test("N-603 of a restricted passport has no job, lot or measurement, although the node shows them", async () => {
    const unit = world.restricted();
    world.mustSend("Mia", world.inspectOp(unit, 106));
    const jwt = await issue(unit);
    const { credentialSubject, evidence } = payloadOf(jwt);
    expect(credentialSubject).toMatchObject({
      product: { characteristics: { passport: "restricted", inspectionResult: "FAIL" } },
      conformityClaim: [{ conformance: false }],
      materialsProvenance: [],
    });
    expect(evidence[0].ledgerProof.thread).toEqual([]);
    expect(JSON.stringify(evidence)).not.toContain(bytesToHex(world.unit(unit).job));
    expect(await verify(jwt)).toMatchObject({ role: "maker" });
  });

  test.runIf(hasSchemas)("N-601 N-603 validates against the UNTP 0.6.0 and W3C schemas", async () => {
    for (const credential of [sound, recalled, await issue(units.failed, "Cy")].map(payloadOf)) {
      expect(schemaErrors("untp", credential)).toEqual([]);
      expect(schemaErrors("credential", credential)).toEqual([]);
    }
    expect(schemaErrors("untp", { ...payloadOf(sound), issuer: { id: DID } })).not.toEqual([]);
  });

  test("N-603 N-604 jose accepts it with the DID document's key, and rejects an altered one", async () => {
    const [{ id, publicKeyJwk }] = copyOf(await didDocument(DID, keyOf("Mia"))).verificationMethod;
    expect((await jwtVerify(sound, publicKeyJwk, { typ: "vc+jwt" })).protectedHeader.kid).toBe(id);
    const [header, , signature] = recalled.split(".");
    const altered = [header, sound.split(".")[1], signature].join(".");
    await expect(jwtVerify(altered, publicKeyJwk)).rejects.toThrow(errors.JWSSignatureVerificationFailed);
    await expect(verify(altered)).rejects.toThrow("signature is invalid");
  });

  test.each([
    ["recalled", "Warning: recalled.", /recalled by Mia: May crack/],
    ["stolen", "Warning: flagged stolen.", /stolen/],
    ["failed", "Warning: inspection failed.", /FAIL\. D1 is out of tolerance at 0.106 ?mm/],
  ] as const)("N-602 of a %s unit has a warning in the standard fields", async (name, warning, claim) => {
    const { description, credentialSubject } = payloadOf(await issue(units[name]));
    expect(description).toContain(warning);
    expect(credentialSubject.product.description).toContain(warning);
    expect(credentialSubject.conformityClaim[0]).toMatchObject({ conformance: false, description: warning });
    expect(credentialSubject.conformityClaim.at(-1)).toMatchObject({
      conformance: false,
      description: expect.stringMatching(claim),
    });
  });

  test.each([
    ["Mia", "maker", "Mia"],
    ["Ada", "designer", "Ada"],
    ["Cy", "third party", DID],
  ])("N-605 that %s signs has the issuer role %s", async (by, role, name) => {
    const jwt = await issue(units.sound, by);
    expect(payloadOf(jwt)).toMatchObject({ issuer: { name }, evidence: [{ issuerRole: role }] });
    expect(await verify(jwt, by)).toMatchObject({ role, did: DID });
  });
});

describe("verification", () => {
  const LIES: Readonly<Record<string, readonly [(it: Untyped) => unknown, RegExp]>> = {
    "drops the recall": [(it) => it.credentialSubject.conformityClaim.pop(), /at .*conformityClaim\/1$/],
    "adds a claim": [(it) => Object.assign(it.credentialSubject, { emissionsScorecard: {} }), /Scorecard$/],
    "postdates it": [(it) => Object.assign(it, { validFrom: "2999-01-01T00:00:00Z" }), /validFrom$/],
    "names another issuer": [(it) => Object.assign(it.issuer, { id: "did:web:ada.example" }), /issuer\/id$/],
    "attaches a sound unit's proof": [
      (it) => Object.assign(it, { evidence: payloadOf(sound).evidence }),
      /does not support the claim/,
    ],
    "removes the proof": [(it) => it.evidence.pop(), /carries no ledger proof/],
    "removes a state entry": [(it) => it.evidence[0].ledgerProof.entries.pop(), /ledger proof is invalid/],
    "removes an event": [(it) => it.evidence[0].ledgerProof.thread.pop(), /ledger proof is invalid/],
  };

  test.each(Object.entries(LIES))("N-606 fails if the issuer %s", async (_, [lie, message]) => {
    await expect(verify(signAltered(recalled, lie))).rejects.toThrow(message);
  });

  test("N-606 accepts an honest credential of a recalled unit, and reports the recall", async () => {
    const { passport } = await verify(signAltered(recalled, () => undefined));
    expect(passport.authenticity.result).toBe("recalled");
  });

  test("N-605 N-606 fails if a third party signs the maker's claims", async () => {
    const [own, makers] = [await issue(units.sound, "Cy"), payloadOf(sound)];
    const forged = signAltered(own, (it) => Object.assign(it, makers), "Cy");
    await expect(verify(forged, "Cy")).rejects.toThrow("does not support the claim");
  });

  test("N-606 fails against other validators", async () => {
    const validators = validatorsNamed("a", "b", "c", "d").map((it) => it.key);
    const options = { trusted: { ...trusted, validators }, resolve: () => didDocument(DID, keyOf("Mia")) };
    await expect(verifyCredential(sound, { ...options, crypto })).rejects.toThrow("ledger proof is invalid");
  });

  test("N-604 N-606 fails unless the DID's own document lets the key make assertions", async () => {
    const honest = copyOf(await didDocument(DID, keyOf("Mia")));
    for (const document of [
      await didDocument(DID, keyOf("Cy")),
      { ...honest, id: "did:web:evil.example" },
      { ...honest, assertionMethod: [], authentication: honest.assertionMethod },
      null,
    ])
      await expect(
        verifyCredential(sound, { trusted, resolve: () => Promise.resolve(document) }),
      ).rejects.toThrow("does not list the credential's key");
  });

  test("N-606 fails for an unsigned token and for text that is not a credential", async () => {
    const header = base64url.encode(JSON.stringify({ ...decodeProtectedHeader(sound), alg: "none" }));
    await expect(verify(`${header}.${sound.split(".")[1]}.`)).rejects.toThrow("signature is invalid");
    for (const text of ["", "{}", "a.b.c"]) await expect(verify(text)).rejects.toThrow("not a vc+jwt");
  });
});

test("N-378 a passport proof with an unknown event and no later ledger version is invalid", async () => {
  const proof = copyOf(await proofOf(units.sound));
  proof.thread[0].disclosed.event.kind = "later";
  expect(() => new PassportProof(trusted, proof, crypto)).toThrow("not a passport proof");
});

test("N-378 a passport proof must prove its ledger version, at no lower height than its other entries", async () => {
  const key = bytesToHex(storeKey(versions, SINGLETON_KEY));
  const isVersion = (it: { readonly key: string }) => it.key === key;
  const before = copyOf(await proofOf(units.sound));
  world.ledger.wait(MILLISECOND);
  const proof = copyOf(await proofOf(units.sound));
  const others = proof.entries.filter((it: { readonly key: string }) => !isVersion(it));
  const header = { ...proof.header, first: before.header.first };
  const open = (version: readonly unknown[]) => () =>
    new PassportProof(trusted, { ...proof, header, entries: [...others, ...version] }, crypto);
  expect(open(proof.entries.filter(isVersion))).not.toThrow();
  expect(open(before.entries.filter(isVersion))).toThrow("does not prove the ledger version");
  expect(open([])).toThrow("does not prove the ledger version");
});

describe("a nameplate", () => {
  async function nameplateOf(unit: Id<"unit">, street = "Werkstrasse 1"): Promise<Untyped> {
    const passport = await readProvenPassport(new PassportProof(trusted, await proofOf(unit), crypto), unit);
    const address = { street, postcode: "70173", city: "Stuttgart" };
    return copyOf(nameplateEnvironment(passport, { baseUrl: BASE_URL, address }));
  }

  function named(elements: Untyped, idShort: string): Untyped {
    return elements.find((it: Untyped) => it.idShort === idShort);
  }

  test("aas-core finds no error, even for text that XML cannot hold", async () => {
    const environment = await nameplateOf(units.sound, `\u0000\ud800${"😀".repeat(600)}`);
    expect(aasErrors(JSON.stringify(environment))).toEqual([]);
    named(environment.submodels[0].submodelElements, "DateOfManufacture").value = "yesterday";
    expect(aasErrors(JSON.stringify(environment))).not.toEqual([]);
  });

  test("N-602 of a recalled unit has a warning", async () => {
    const environment = await nameplateOf(units.recalled);
    expect(aasErrors(JSON.stringify(environment))).toEqual([]);
    const [{ description, submodelElements }] = environment.submodels;
    expect(description).toEqual([{ language: "en", text: "Warning: recalled." }]);
    const { value } = named(submodelElements, "AssetSpecificProperties");
    expect(named(value, "Authenticity").value).toBe("recalled");
  });

  test.runIf(hasSchemas)("has the template's mandatory elements, types and semantic ids", async () => {
    const file = "passport/aas/IDTA 02006-3-0-1_Template_Digital Nameplate.json";
    const [template] = readOutside(file).submodels;
    const shapeOf = ({ modelType, valueType, semanticId }: Untyped) => ({ modelType, valueType, semanticId });
    const mandatory = template.submodelElements.filter((it: Untyped) => it.qualifiers[0].value === "One");
    expect(mandatory).toHaveLength(5);
    const arbitrary = named(
      named(template.submodelElements, "AssetSpecificProperties").value,
      "ArbitraryProperty",
    );
    for (const unit of [units.sound, units.recalled]) {
      const [submodel] = (await nameplateOf(unit)).submodels;
      const elements = submodel.submodelElements;
      expect(submodel).toMatchObject({
        semanticId: template.semanticId,
        administration: template.administration,
      });
      for (const { idShort } of mandatory) expect(named(elements, idShort)?.value, idShort).toBeTruthy();
      for (const it of elements)
        expect(shapeOf(it)).toEqual(shapeOf(must(named(template.submodelElements, it.idShort), it.idShort)));
      for (const it of named(elements, "AssetSpecificProperties").value)
        expect(shapeOf(it)).toEqual(shapeOf(arbitrary));
    }
  });
});

describe("after all four validators have been replaced", () => {
  /** The retired keys sign another history, in which nobody has reported the unit stolen. */
  async function histories() {
    const exportUnit = (isStolen: boolean) => {
      const fixture = new PassportFixture();
      const { unit } = fixture.sealed();
      if (isStolen) fixture.mustSend("Mia", { kind: "unit.flag", unit, flag: "stolen" });
      else fixture.mustSend("Mia", fixture.inspectOp(unit, 100));

      const node = new CertifiedLedger(fixture.ledger, VALIDATORS).excerptNode();
      const now = () => Number(fixture.ledger.now / MILLISECOND);
      return exportPassport(node.api, trusted, { unit }, { ...crypto, now });
    };
    return { genuine: await exportUnit(true), forged: await exportUnit(false) };
  }

  async function verifyLater(proof: Json, witnessed: readonly Json[]) {
    const { jwt } = await issueCredential(
      { proof, trusted, crypto, did: DID, baseUrl: BASE_URL },
      signerOf("Mia"),
    );
    const later = afterReplacement(trusted, VALIDATORS, witnessed);
    const resolve = () => didDocument(DID, keyOf("Mia"));
    return await verifyCredential(jwt, { trusted: later.trusted, crypto: later.options, resolve });
  }

  test("N-163 attack: their keys and one witness of three cannot forge a proof or a credential", async () => {
    const { genuine, forged } = await histories();
    const witnessed = [forged, genuine, genuine];

    const later = afterReplacement(trusted, VALIDATORS, witnessed);
    await expect(openPassportProof(later.trusted, forged, later.options)).rejects.toMatchObject({
      code: "UNPROVEN",
      message: expect.stringContaining("1 of 3 witnesses confirm it"),
    });
    await expect(verifyLater(forged, witnessed)).rejects.toMatchObject({ code: "CREDENTIAL_INVALID" });
  });

  test("N-163 attack: forged entries fail between genuine ledger heads", async () => {
    const { genuine, forged } = await histories();
    const mixed = { ...copyOf(genuine), entries: copyOf(forged).entries };
    const later = afterReplacement(trusted, VALIDATORS, [forged, genuine, genuine]);
    await expect(openPassportProof(later.trusted, mixed, later.options)).rejects.toThrow(
      "another state root",
    );
  });

  test("N-163 a credential still verifies, although one witness of three lies", async () => {
    const { genuine, forged } = await histories();
    const { passport } = await verifyLater(genuine, [forged, genuine, genuine]);
    expect(passport.authenticity.result).toBe("stolen");
  });
});
