/** Reads QIF files. It is a separate entry point, so that only a QIF import loads the XML parser. */

export { listNames, qifTolerances } from "./qif-characteristics.ts";
export { compareWithDesign } from "./qif-comparison.ts";
export { type QifDocument, type QifResult, readQif } from "./qif-document.ts";
