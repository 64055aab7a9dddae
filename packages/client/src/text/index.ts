/** Parses and formats money, times, measurements and operations, and writes CSV. */

export { csvLines } from "@touchmark/report";
export { type CsvColumn, csvColumns } from "./csv/columns.ts";
export * from "./digital-link.ts";
export { extensionOf, formatSize, mediaTypeOf, SIZE_FORMAT, sizeFromText } from "./file-text.ts";
export * from "./gtin-text.ts";
export * from "./measurements.ts";
export { type CurrencyFormat, formatDecimal, formatMoney, parseMoney } from "./money.ts";
export * from "./notation.ts";
export * from "./operation-text.ts";
export { otherwiseText, settlementText } from "./order-text.ts";
export { formatParameter, parseParameter } from "./parameter-text.ts";
export { partLabel } from "./part-label.ts";
export { looksLikeHandle, OUTSIDE_SUFFIX, participantLabel } from "./participant-label.ts";
export { entityOfId, entityOfKind, isAccessError, type Units, unitsOf } from "./record-fields.ts";
export { shortId, shortIdText } from "./short-id.ts";
export * from "./shown-names.ts";
export * from "./state-entries.ts";
export { printable, shellQuote } from "./terminal-text.ts";
export { durationInWords, exactTimeText, TIME_FORMAT, timeFromText, timeToText } from "./time-text.ts";
