import { bytesSource } from "@touchmark/client/files";
import { secretKeyFromSeed, utf8ToBytes } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { base64url } from "jose";
import { PAYER_IBAN, statementXml, statusReportXml } from "../../../test/support/bank-files.ts";
import { jsonIn, numbered, parser, type Target, UNUSED_TRUST } from "../../../test/support/fuzz/target.ts";
import { readBankFile } from "../src/bank/bank-file.ts";
import { parseIban } from "../src/bank/identifiers.ts";
import { wantsLinkset } from "../src/digital-link/linkset.ts";
import { parseEpcisQuery } from "../src/epcis/query.ts";
import { verifyTapUrl } from "../src/ntag/tap-url.ts";
import { JWS_HEADER } from "../src/passport/credential.ts";
import { assertionKey, didDocument, didDocumentUrl, keyIdOf } from "../src/passport/did-web.ts";
import { CLAIMS_VERSION } from "../src/passport/untp.ts";
import { verifyCredential } from "../src/passport/verify-credential.ts";
import { qifTolerances } from "../src/qif/qif-characteristics.ts";
import { readQif } from "../src/qif/qif-document.ts";

const tag = (name: string, content: string) => `<${name}>${content}</${name}>`;
const PADDING = "<a/>".repeat(10_000);

function qif(items: number, inUnits = "", inDefinition = ""): string {
  return `<QIFDocument><FileUnits>${inUnits}<LinearUnit><UnitName>mm</UnitName></LinearUnit></FileUnits>
<Characteristics><CharacteristicDefinitions><D id="d1">${inDefinition}<Tolerance><MinValue linearUnit="mm">-0.1</MinValue>
<MaxValue linearUnit="mm">1E-1</MaxValue></Tolerance></D></CharacteristicDefinitions><CharacteristicNominals>
<N id="n1">${tag("CharacteristicDefinitionId", "d1")}<TargetValue>5</TargetValue></N></CharacteristicNominals>
${tag(
  "CharacteristicItems",
  numbered(items, (at) => `<I id="${at}">${tag("CharacteristicNominalId", "n1")}</I>`),
)}
</Characteristics><Results><ActualComponent id="c1"><SerialNumber>7</SerialNumber></ActualComponent>
<MeasurementResults>${tag("ActualComponentIds", "<Id>c1</Id>")}<MeasuredCharacteristics><CharacteristicActuals>
<M>${tag("CharacteristicItemId", "0")}<Value>5</Value></M></CharacteristicActuals></MeasuredCharacteristics>
</MeasurementResults></Results></QIFDocument>`;
}

const STATEMENT = statementXml([{ amount: "1.50", ref: "R1" }]);
const DETAIL = tag("TxDtls", '<Amt Ccy="EUR">1</Amt>');
const [DID, DID_KEY] = ["did:web:a.example%3A443:b", new Uint8Array(32)];
const KEY_ID = await keyIdOf(DID, DID_KEY);
/** The example in NXP's AN12196. */
const TAP_URL = "https://a.example/?picc_data=EF963FF7828658A599F3041510671E88&cmac=94EED9EE65337086";
const TAG_KEYS = { metaReadKey: new Uint8Array(16), fileReadKey: () => new Uint8Array(16) };

const ISSUER = nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32)));
const JWT_HEADER = JSON.stringify({ ...JWS_HEADER, kid: await keyIdOf(DID, ISSUER.publicKey) });
const CLAIMS = JSON.stringify({
  evidence: [{ ledgerProof: {}, claimsVersion: CLAIMS_VERSION }],
  credentialSubject: { product: { id: "https://a.example/01/09521234000013/21/7" } },
});

/** Anyone can sign with a did:web, so each line becomes a signed part. True if only the ledger proof is wrong. */
async function readJwt(lines: string) {
  const signed = lines
    .split("\n")
    .map((it) => base64url.encode(it))
    .join(".");
  const jwt = `${signed}.${base64url.encode(ISSUER.sign(utf8ToBytes(signed)))}`;
  const resolve = () => didDocument(DID, ISSUER.publicKey);
  return await verifyCredential(jwt, { trusted: UNUSED_TRUST, resolve }).catch(
    (error: unknown) => `${error}`.includes("ledger proof is invalid") || Promise.reject(error),
  );
}

export const STANDARDS_TARGETS: readonly Target[] = [
  parser("jwt", [`${JWT_HEADER}\n${CLAIMS}`], readJwt),
  parser(
    "qif",
    [qif(2)],
    async (_, bytes) => qifTolerances(await readQif({ name: "a", source: bytesSource(bytes) })),
    [qif(800, PADDING), qif(800, "", PADDING)],
  ),
  parser("bank-file", [STATEMENT, statusReportXml("P1", "AC04")], (_, bytes) => readBankFile("a", bytes), [
    STATEMENT.replace("<Ntry>", `<Ntry>${PADDING}${DETAIL.repeat(800)}`),
  ]),
  parser("iban", [PAYER_IBAN], parseIban),
  parser(
    "epcis-query",
    ["EQ_bizStep=shipping|receiving&MATCH_epc=urn:epc:idpat:sgtin:0614141.*.*&orderBy=eventTime"],
    (text) => parseEpcisQuery([...new URLSearchParams(text)].map(([name, it]) => [name, it.split("|")])),
  ),
  parser("accept-header", ["text/html; q=0.5, application/linkset+json"], (accept) =>
    wantsLinkset({ accept, linkType: undefined, acceptLanguage: undefined }),
  ),
  parser("tap-url", [TAP_URL], (text) => verifyTapUrl(text, TAG_KEYS)),
  parser("did", [DID], didDocumentUrl),
  parser("did-document", [JSON.stringify(await didDocument(DID, DID_KEY))], (text) =>
    assertionKey(jsonIn(text), DID, KEY_ID),
  ),
];
