/** The files that the test bank writes, and the one that it reads. */
import { InputError } from "@touchmark/client";
import { formatDecimal, parseMoney } from "@touchmark/client/text";
import { childAt, parseXml } from "@touchmark/standards";
import { element, iso20022Document, leaf, parseCreditorReference, textAt } from "@touchmark/standards/bank";
import { CURRENCY, CURRENCY_DECIMALS } from "./devnet-home.ts";

export const EURO = { code: CURRENCY, decimals: CURRENCY_DECIMALS };

export interface Booking {
  /** In cents. A debit is negative. */
  readonly amount: number;
  /** The payer of a credit, or the payee of a debit. */
  readonly name: string;
  readonly iban: string;
  readonly text: string;
  readonly paymentId?: string;
}

/** A statement with one entry. */
export interface Statement {
  /** Unique for the bank. It is also the entry's reference. */
  readonly id: string;
  readonly sequence: number;
  readonly time: string;
  readonly account: string;
  readonly closingBalance: number;
  readonly booking: Booking;
}

function signedAmount(cents: number) {
  return [
    leaf("Amt", formatDecimal(Math.abs(cents), CURRENCY_DECIMALS), { Ccy: CURRENCY }),
    leaf("CdtDbtInd", cents < 0 ? "DBIT" : "CRDT"),
  ];
}

function header(id: string, time: string) {
  return element("GrpHdr", leaf("MsgId", id), leaf("CreDtTm", time));
}

function entryOf({ id, time, booking: { amount, name, iban, text, paymentId } }: Statement) {
  const party = amount < 0 ? "Cdtr" : "Dbtr";
  const family = amount < 0 ? "ICDT" : "RCDT";
  const reference = parseCreditorReference(text);
  const remittance =
    reference === undefined
      ? leaf("Ustrd", text)
      : element("Strd", element("CdtrRefInf", leaf("Ref", reference)));

  const detail = element(
    "TxDtls",
    element("Refs", leaf("EndToEndId", paymentId ?? "NOTPROVIDED")),
    element(
      "RltdPties",
      element(party, element("Pty", leaf("Nm", name))),
      element(`${party}Acct`, element("Id", leaf("IBAN", iban))),
    ),
    text === "" ? undefined : element("RmtInf", remittance),
  );

  const code = element("Fmly", leaf("Cd", family), leaf("SubFmlyCd", "ESCT"));
  return element(
    "Ntry",
    ...signedAmount(amount),
    element("Sts", leaf("Cd", "BOOK")),
    element("BookgDt", leaf("DtTm", time)),
    leaf("AcctSvcrRef", id),
    element("BkTxCd", element("Domn", leaf("Cd", "PMNT"), code)),
    element("NtryDtls", detail),
  );
}

function reportFields({ id, sequence, account }: Statement) {
  const acct = element("Acct", element("Id", leaf("IBAN", account)), leaf("Ccy", CURRENCY));
  return [leaf("Id", id), leaf("ElctrncSeqNb", `${sequence}`), acct];
}

export function camt053(statement: Statement): string {
  const { id, time, closingBalance, booking } = statement;
  const balance = (code: string, cents: number) =>
    element(
      "Bal",
      element("Tp", element("CdOrPrtry", leaf("Cd", code))),
      ...signedAmount(cents),
      element("Dt", leaf("DtTm", time)),
    );
  const balances = [balance("OPBD", closingBalance - booking.amount), balance("CLBD", closingBalance)];
  const report = element("Stmt", ...reportFields(statement), ...balances, entryOf(statement));
  return iso20022Document("camt.053.001.08", element("BkToCstmrStmt", header(id, time), report));
}

export function camt054(statement: Statement): string {
  const report = element("Ntfctn", ...reportFields(statement), entryOf(statement));
  const message = element("BkToCstmrDbtCdtNtfctn", header(statement.id, statement.time), report);
  return iso20022Document("camt.054.001.08", message);
}

/** `reason` is an ISO code, such as AC04 for a closed account. */
export function pain002(paymentId: string, reason: string): string {
  const status = element(
    "OrgnlGrpInfAndSts",
    leaf("OrgnlMsgId", paymentId),
    leaf("OrgnlMsgNmId", "pain.001.001.09"),
    leaf("GrpSts", "RJCT"),
    element("StsRsnInf", element("Rsn", leaf("Cd", reason))),
  );
  const message = element("CstmrPmtStsRpt", header(paymentId, new Date().toISOString()), status);
  return iso20022Document("pain.002.001.10", message);
}

/** The debit that a pain.001 file with one payment asks for. */
export function readPain001(source: string, bytes: Uint8Array): Required<Booking> {
  const payment = childAt(parseXml(source, bytes), "CstmrCdtTrfInitn", "PmtInf", "CdtTrfTxInf");
  const required = (...path: readonly string[]): string => {
    const text = textAt(payment, ...path);
    if (text !== undefined) return text;
    throw new InputError(`${source} has no ${path.join("/")}`, "Expected a pain.001 file.");
  };
  return {
    amount: -parseMoney(required("Amt", "InstdAmt"), EURO),
    name: required("Cdtr", "Nm"),
    iban: required("CdtrAcct", "Id", "IBAN"),
    text: required("RmtInf", "Ustrd"),
    paymentId: required("PmtId", "EndToEndId"),
  };
}
