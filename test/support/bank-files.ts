/** Small ISO 20022 files for tests. They share no code with the readers. */

export const ISSUER_IBAN = "NL26VAYB8060476890";
export const PAYER_IBAN = "DE02120300000000202051";
export const PAYER_NAME = "Erika Mustermann";

interface DetailOptions {
  readonly amount?: string;
  readonly text?: string;
  readonly paymentId?: string;
  readonly iban?: string;
  /** XML at the end of the detail. */
  readonly extra?: string;
}

export interface EntryOptions extends DetailOptions {
  readonly amount: string;
  /** The bank's reference. */
  readonly ref?: string;
  readonly isDebit?: boolean;
  readonly isReversal?: boolean;
  /** The family of the bank transaction code. */
  readonly family?: string;
  readonly status?: string;
  readonly date?: string;
  readonly details?: readonly DetailOptions[];
}

function tag(name: string, content: string | undefined): string {
  return content === undefined ? "" : `<${name}>${content}</${name}>`;
}

function detailXml({ amount, text, paymentId, iban = PAYER_IBAN, extra = "" }: DetailOptions): string {
  return `<TxDtls><Refs>${tag("EndToEndId", paymentId ?? "NOTPROVIDED")}</Refs>
    ${amount === undefined ? "" : `<AmtDtls><TxAmt><Amt Ccy="EUR">${amount}</Amt></TxAmt></AmtDtls>`}
    <RltdPties><Dbtr><Nm>${PAYER_NAME}</Nm></Dbtr><DbtrAcct><Id><IBAN>${iban}</IBAN></Id></DbtrAcct></RltdPties>
    ${tag("RmtInf", text && tag("Ustrd", text))}${extra}</TxDtls>`;
}

function entryXml(entry: EntryOptions): string {
  const {
    amount,
    ref,
    isDebit,
    isReversal = false,
    family,
    status = "BOOK",
    date = "2026-03-02",
    details = [entry],
  } = entry;
  return `<Ntry><Amt Ccy="EUR">${amount}</Amt><CdtDbtInd>${isDebit ? "DBIT" : "CRDT"}</CdtDbtInd>
    <RvslInd>${isReversal}</RvslInd><Sts>${status}</Sts><BookgDt><Dt>${date}</Dt></BookgDt>${tag("AcctSvcrRef", ref)}
    ${tag("BkTxCd", family && `<Domn><Cd>PMNT</Cd><Fmly><Cd>${family}</Cd></Fmly></Domn>`)}
    <NtryDtls>${details.map(detailXml).join("")}</NtryDtls></Ntry>`;
}

function documentXml(name: string, content: string): string {
  return `<?xml version="1.0"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:${name}">${content}</Document>`;
}

interface StatementOptions {
  readonly id?: string;
  readonly iban?: string;
  readonly balance?: string;
  readonly date?: string;
}

function bodyXml(entries: readonly EntryOptions[], options: StatementOptions): string {
  const { id = "S1", iban = ISSUER_IBAN, balance, date = "2026-03-02" } = options;
  const closing = `<Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">${balance}</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>${date}</Dt></Dt>`;
  const account = `<Acct><Id><IBAN>${iban}</IBAN></Id></Acct>`;
  return `<Id>${id}</Id>${account}${tag("Bal", balance && closing)}${entries.map(entryXml).join("")}`;
}

export function statementXml(entries: readonly EntryOptions[], options: StatementOptions = {}): string {
  return documentXml("camt.053.001.02", tag("BkToCstmrStmt", tag("Stmt", bodyXml(entries, options))));
}

export function notificationXml(entries: readonly EntryOptions[]): string {
  return documentXml("camt.054.001.02", tag("BkToCstmrDbtCdtNtfctn", tag("Ntfctn", bodyXml(entries, {}))));
}

export function statusReportXml(paymentId: string, reason: string | undefined, status = "RJCT"): string {
  const payment = `${tag("OrgnlEndToEndId", paymentId)}${tag("TxSts", status)}
    ${tag("StsRsnInf", reason && tag("Rsn", tag("Cd", reason)))}`;
  return documentXml(
    "pain.002.001.10",
    tag("CstmrPmtStsRpt", tag("OrgnlPmtInfAndSts", tag("TxInfAndSts", payment))),
  );
}
