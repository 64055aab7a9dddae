/** Reads a file from a bank: camt.053, camt.054 or pain.002. One malformed part rejects the whole file. */
import { InputError } from "@touchmark/client";
import { childAt, descendants, parseXml, type XmlElement } from "../xml/xml-document.ts";
import {
  type BankStatement,
  childrenNamed,
  SHARED_CHARACTERS_MAX,
  StatementReader,
  textAt,
} from "./statements.ts";

export const BANK_FILE_BYTES_MAX = 32 * 1_024 * 1_024;
/**
 * A bank that rejects a second copy of a payment may still pay the first. `NARR` has its reason in free text, which
 * could say the same.
 */
const INCONCLUSIVE_REASON = /^(?:AM05|DUPL|DU0\d|RF01|NARR)$/;

export interface Rejection {
  /** The id of the rejected message, of a block of payments or of one payment. */
  readonly id: string;
  /** The ISO reason codes, such as AC04 for a closed account. */
  readonly reasons: readonly string[];
  /** The reasons show that the payment will not be made. */
  readonly isConclusive: boolean;
}

export type BankFile =
  /** Only a camt.053 statement is final. */
  | { readonly kind: "camt.053" | "camt.054"; readonly statements: readonly BankStatement[] }
  | { readonly kind: "pain.002"; readonly rejections: readonly Rejection[] };

const MESSAGES = [
  ["camt.053", "BkToCstmrStmt", "Stmt"],
  ["camt.054", "BkToCstmrDbtCdtNtfctn", "Ntfctn"],
] as const;

/** Each level of a status report: its element, its status and the original id. */
const STATUS_LEVELS = [
  ["OrgnlGrpInfAndSts", "GrpSts", "OrgnlMsgId"],
  ["OrgnlPmtInfAndSts", "PmtInfSts", "OrgnlPmtInfId"],
  ["TxInfAndSts", "TxSts", "OrgnlEndToEndId"],
] as const;

/** A reason can be at any level, so every rejection gets all the reasons of its report. */
function rejectionsOf(report: XmlElement, reader: StatementReader): readonly Rejection[] {
  const codes = descendants(report, "StsRsnInf").flatMap((it) => textAt(it, "Rsn", "Cd") ?? []);
  const reasons = [...new Set(codes)].toSorted((a, b) => (a < b ? -1 : 1));
  if (reasons.join().length > SHARED_CHARACTERS_MAX) {
    reader.fail(report, `the reason codes have more than ${SHARED_CHARACTERS_MAX} characters`);
  }
  const isConclusive = reasons.length > 0 && !reasons.some((it) => INCONCLUSIVE_REASON.test(it));
  const ids = STATUS_LEVELS.flatMap(([level, status, id]) =>
    descendants(report, level)
      .filter((it) => textAt(it, status) === "RJCT")
      .flatMap((it) => textAt(it, id) ?? textAt(it, "OrgnlInstrId") ?? []),
  );
  return [...new Set(ids)].map((id) => ({ id, reasons, isConclusive }));
}

/** Call it before reading a file into memory. */
export function requireBankFileSize(source: string, bytes: number): void {
  if (bytes <= BANK_FILE_BYTES_MAX) return;
  throw new InputError(
    `${source} has ${bytes} bytes, but a bank file may have at most ${BANK_FILE_BYTES_MAX}`,
    "Ask the bank for statements that are split into pages.",
    "MALFORMED_INPUT",
  );
}

/** `source` names the file in errors. */
export function readBankFile(source: string, bytes: Uint8Array): BankFile {
  requireBankFileSize(source, bytes.length);
  const root = parseXml(source, bytes);
  const reader = new StatementReader(source);

  // Some banks wrap the document in an envelope with a header.
  const documents = root.name === "Document" ? [root] : descendants(root, "Document");
  const [document, second] = documents;
  if (second !== undefined) reader.fail(second, "the file has more than one <Document>");

  for (const [kind, message, part] of MESSAGES) {
    const element = childAt(document, message);
    if (element === undefined) continue;
    const statements = childrenNamed(element, part).map((it) => reader.statement(it));
    if (statements.length === 0) reader.fail(element, `<${message}> has no <${part}>`);
    return { kind, statements };
  }

  const report = childAt(document, "CstmrPmtStsRpt");
  if (report !== undefined) return { kind: "pain.002", rejections: rejectionsOf(report, reader) };
  return reader.fail(root, "expected camt.053, camt.054 or pain.002, in version 2 or later");
}
