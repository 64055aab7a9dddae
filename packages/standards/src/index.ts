export {
  chooseLink,
  GS1_VOCABULARY,
  LINKSET_MEDIA_TYPE,
  type Link,
  type LinkContext,
  linksetJson,
  wantsLinkset,
} from "./digital-link/linkset.ts";
export { digitalLinkPath, unitUrl } from "./digital-link/uri.ts";
export { correctiveEvent, errorDeclaration, withLotQuantity } from "./epcis/corrections.ts";
export { epcisEventsOf, validateEpcisDocument } from "./epcis/document.ts";
export { epcisEventHash, ignoredFieldsOf } from "./epcis/event-hash.ts";
export type { LedgerFacts } from "./epcis/event-parts.ts";
export { EPCIS_EVENT_TYPES } from "./epcis/event-rules.ts";
export { gtinIdentifier } from "./epcis/identifiers.ts";
export { isJsonObject, itemsOf, type JsonObject } from "./epcis/json.ts";
export {
  completeEvent,
  eventOrigin,
  recordsNeededBy,
  toEpcisEvents,
} from "./epcis/ledger-events.ts";
export { EPCIS_CONTEXT, TOUCHMARK_EPCIS_CONTEXT, usesTouchmarkNamespace } from "./epcis/namespaces.ts";
export { type EpcisFilter, type EpcisParameters, type EpcisQuery, parseEpcisQuery } from "./epcis/query.ts";
export { EPC_FIELDS, type SearchTerm, searchTermsOf, timeAt } from "./epcis/search-terms.ts";
export {
  itemIdentifier,
  type PackedGoods,
  packingEvent,
  RECEIPT_DIFFERENCES,
  type ReceiptPart,
  receiptGoods,
  receiptParts,
} from "./epcis/shipment-events.ts";
export {
  FILE_READ_KEY_NUMBER,
  META_READ_KEY_NUMBER,
  newMasterKey,
  parseMasterKey,
  sunKeysOf,
  tagKeys,
} from "./ntag/keys.ts";
export { type TagOptions, type TagSettings, tagSettings } from "./ntag/settings.ts";
export {
  newSoftwareTag,
  randomTagUid,
  type SoftwareTag,
  softwareTagSchema,
  tapSoftwareTag,
} from "./ntag/software-tag.ts";
export type { SunKeys } from "./ntag/sun.ts";
export { type TagReading, verifyTapUrl } from "./ntag/tap-url.ts";
export { CREDENTIAL_MEDIA_TYPE, type CredentialContents, issueCredential } from "./passport/credential.ts";
export { didDocument, didDocumentUrl, didOfUrl, resolveDid } from "./passport/did-web.ts";
export { type MakerAddress, nameplateEnvironment } from "./passport/nameplate.ts";
export { type ProvenPassport, readProvenPassport } from "./passport/proven-passport.ts";
export { CREDENTIAL_BYTES_MAX, verifyCredential } from "./passport/verify-credential.ts";
export { warningCodes, warningText } from "./passport/warnings.ts";
export { recordUri } from "./record-uri.ts";
export type { Charge, LedgerParty } from "./ubl/charge.ts";
export { ublInvoice } from "./ubl/invoice.ts";
export { type Parties, parseParties } from "./ubl/parties.ts";
export { totalsOf } from "./ubl/totals.ts";
export { childAt, descendants, malformedInput, parseXml, type XmlElement } from "./xml/xml-document.ts";
