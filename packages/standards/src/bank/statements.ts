/** Reads the statements of camt.053 and the notifications of camt.054, from version 2 on. */
import { childAt, descendants, malformedInput, type XmlElement } from "../xml/xml-document.ts";
import { compact } from "./identifiers.ts";

/** ISO 20022 amounts have at most five decimals. */
export const BANK_DECIMALS = 5;
const DECIMAL = /^\+?(\d{0,18})(?:\.(\d{0,5})0{0,18})?$/;
/** Banks write these where they have no value. */
const PLACEHOLDER = /^(?:NOTPROVIDED|NOTAVAILABLE|NONREF|NONE|N\/?A|0+|-+)$/;
/** The bank transaction codes of a payment that has come back. */
const RETURN_CODES: ReadonlySet<string> = new Set(["RRTN", "ARET", "RPCR", "UPDD"]);
/** The families of bank transaction codes for direct debits, received and issued. */
const DIRECT_DEBIT_CODES: ReadonlySet<string> = new Set(["RDDT", "IDDT"]);
/** The families for credit transfers: issued and received, ordinary and instant. */
const TRANSFER_CODES: ReadonlySet<string> = new Set(["ICDT", "RCDT", "IRCT", "RRCT"]);

/** For a string that each payment of a batch or a report repeats. */
export const SHARED_CHARACTERS_MAX = 1_024;

export interface BankAmount {
  /** In units of 10^-5. It is negative only in a balance. */
  readonly value: bigint;
  readonly currency: string;
}

/** One payment: an entry, or one detail of a batch entry. */
export interface BankTransaction {
  readonly amount: BankAmount;
  readonly isCredit: boolean;
  /** Otherwise it is pending, and may never be booked. */
  readonly isBooked: boolean;
  /** It undoes or returns an earlier payment. Only the bank can mark an entry like this. */
  readonly isReversal: boolean;
  /** A direct debit or its reversal. The creditor started it, and chose its ids. */
  readonly isDirectDebit: boolean;
  /** The bank's transaction code shows a credit transfer or its return. No other party can set that code. */
  readonly isTransfer: boolean;
  /** Such as "2026-01-31". */
  readonly bookingDate: string | undefined;
  /** The bank's own reference (`AcctSvcrRef`). With `detail`, it identifies the payment in every statement. */
  readonly bankReference: string | undefined;
  /** The index of the detail among those that share `bankReference`. */
  readonly detail: number;
  /** How many details share `bankReference`. */
  readonly details: number;
  /** A batch whose details are missing or do not add up. `amount` is its total, and it has no party or texts. */
  readonly isUnsplitBatch: boolean;
  /** The ids that the sender chose: the end-to-end id first. */
  readonly paymentIds: readonly string[];
  /** The creditor references and the free text. */
  readonly remittance: readonly string[];
  /** The other party, which is the payer of a credit. */
  readonly partyName: string | undefined;
  readonly partyAccount: string | undefined;
}

export interface BankStatement {
  /** The statement's id and its page. */
  readonly id: string;
  /** The IBAN or the bank's own account number, without spaces. */
  readonly account: string;
  readonly currency: string | undefined;
  /** `ElctrncSeqNb`, or 0. */
  readonly sequence: number;
  readonly closingBalance: (BankAmount & { readonly date: string }) | undefined;
  readonly transactions: readonly BankTransaction[];
}

/** Converts an amount to the currency's minor units. Returns undefined if it has more decimals or is too large. */
export function toMinorUnits({ value }: BankAmount, decimals: number): number | undefined {
  const scaled = value * 10n ** BigInt(decimals);
  const unit = 10n ** BigInt(BANK_DECIMALS);
  const minorUnits = Number(scaled / unit);
  return scaled % unit === 0n && Number.isSafeInteger(minorUnits) ? minorUnits : undefined;
}

export function textAt(element: XmlElement | undefined, ...path: readonly string[]): string | undefined {
  return childAt(element, ...path)?.text || undefined;
}

export function childrenNamed(element: XmlElement | undefined, name: string): readonly XmlElement[] {
  return element?.children.filter((it) => it.name === name) ?? [];
}

function dateOf(choice: XmlElement | undefined): string | undefined {
  return /^\d{4}-\d\d-\d\d/.exec(textAt(choice, "Dt") ?? textAt(choice, "DtTm") ?? "")?.[0];
}

function accountOf(account: XmlElement | undefined): string | undefined {
  const id = textAt(account, "Id", "IBAN") ?? referenceAt(account, "Id", "Othr", "Id");
  return id && compact(id);
}

function referenceAt(element: XmlElement | undefined, ...path: readonly string[]): string | undefined {
  const reference = textAt(element, ...path);
  return reference === undefined || PLACEHOLDER.test(compact(reference)) ? undefined : reference;
}

function isReturn(element: XmlElement | undefined): boolean {
  const code = textAt(element, "BkTxCd", "Domn", "Fmly", "SubFmlyCd") ?? "";
  return RETURN_CODES.has(code) || (childAt(element, "RtrInf")?.children.length ?? 0) > 0;
}

function familyOf(element: XmlElement | undefined): string | undefined {
  return textAt(element, "BkTxCd", "Domn", "Fmly", "Cd");
}

function isDirectDebit(element: XmlElement | undefined): boolean {
  const family = familyOf(element) ?? "";
  return DIRECT_DEBIT_CODES.has(family) || referenceAt(element, "Refs", "MndtId") !== undefined;
}

/** The parts of a transaction that its detail supplies. `entry` is given only if it has no other transaction. */
function describe(detail: XmlElement | undefined, entry: XmlElement | undefined, party: "Dbtr" | "Cdtr") {
  const parties = childAt(detail, "RltdPties");
  const info = childAt(detail, "RmtInf");
  const ids = ["EndToEndId", "InstrId", "PmtInfId"].map((it) => referenceAt(detail, "Refs", it));
  const structured = childrenNamed(info, "Strd").flatMap((it) => [
    textAt(it, "CdtrRefInf", "Ref"),
    textAt(it, "AddtlRmtInf"),
  ]);
  // Banks break free text into lines anywhere, also inside a reference.
  const lines = childrenNamed(info, "Ustrd").map((it) => it.text);
  const texts = [...structured, lines.join(" ") || undefined].filter((it) => it !== undefined);
  // Some banks have the payer's text only in their own description of the booking.
  const notes = [textAt(detail, "AddtlTxInf"), textAt(entry, "AddtlNtryInf")].filter(
    (it) => it !== undefined,
  );
  return {
    paymentIds: [...ids, referenceAt(entry, "NtryDtls", "Btch", "PmtInfId")].filter((it) => it !== undefined),
    remittance: texts.length > 0 ? texts : notes,
    // Version 7 moved the name into `Pty`.
    partyName: textAt(parties, party, "Nm") ?? textAt(parties, party, "Pty", "Nm"),
    partyAccount: accountOf(childAt(parties, `${party}Acct`)),
  };
}

/** Reads the elements of one bank file. A malformed element throws an error that names the file and the line. */
export class StatementReader {
  private readonly source: string;

  /** `source` names the file in errors. */
  constructor(source: string) {
    this.source = source;
  }

  fail({ line }: XmlElement, problem: string): never {
    throw malformedInput(
      this.source,
      line,
      problem,
      "Nothing was imported. Get the file from the bank again.",
    );
  }

  statement(element: XmlElement): BankStatement {
    const id = textAt(element, "Id") ?? this.fail(element, `<${element.name}> has no <Id>`);
    const closing = childrenNamed(element, "Bal").findLast(
      (it) => textAt(it, "Tp", "CdOrPrtry", "Cd") === "CLBD",
    );
    const sequence = Number(textAt(element, "ElctrncSeqNb"));
    return {
      id: `${id}/${textAt(element, "StmtPgntn", "PgNb") ?? 1}`,
      account:
        accountOf(childAt(element, "Acct")) ?? this.fail(element, `<${element.name}> names no account`),
      currency: textAt(element, "Acct", "Ccy"),
      sequence: Number.isSafeInteger(sequence) ? sequence : 0,
      closingBalance: closing && this.balance(closing),
      transactions: childrenNamed(element, "Ntry").flatMap((it) => this.entry(it)),
    };
  }

  private balance(element: XmlElement): BankStatement["closingBalance"] {
    const { value, currency } = this.amount(this.onlyChild(element, "Amt"));
    const date = dateOf(childAt(element, "Dt")) ?? this.fail(element, "the balance has no date");
    return { value: this.isCredit(element) ? value : -value, currency, date };
  }

  private entry(entry: XmlElement): readonly BankTransaction[] {
    const total = this.amount(this.onlyChild(entry, "Amt"));
    const isCredit = this.isCredit(entry);
    // Version 7 moved the status into `Cd`.
    const status = textAt(entry, "Sts", "Cd") ?? this.onlyChild(entry, "Sts").text;
    if (status === "INFO") return [];

    const details = descendants(entry, "TxDtls");
    const batches = descendants(entry, "Btch");
    const entryReference = referenceAt(entry, "AcctSvcrRef");
    if ((entryReference?.length ?? 0) > SHARED_CHARACTERS_MAX) {
      this.fail(entry, `<AcctSvcrRef> has more than ${SHARED_CHARACTERS_MAX} characters`);
    }

    const isCollected = isDirectDebit(entry);
    const isReversed = ["true", "1"].includes(textAt(entry, "RvslInd") ?? "") || isReturn(entry);
    const counterparty = isCredit ? "Dbtr" : "Cdtr";
    const transaction = (amount: BankAmount, detail?: XmlElement, index = 0): BankTransaction => ({
      amount,
      isCredit,
      isBooked: status === "BOOK",
      isReversal: isReversed || isReturn(detail),
      isDirectDebit: isCollected || isDirectDebit(detail),
      isTransfer: TRANSFER_CODES.has(familyOf(detail) ?? familyOf(entry) ?? ""),
      bookingDate: dateOf(childAt(entry, "BookgDt")),
      bankReference: entryReference ?? referenceAt(detail, "Refs", "AcctSvcrRef"),
      detail: entryReference === undefined ? 0 : index,
      details: entryReference === undefined || detail === undefined ? 1 : details.length,
      isUnsplitBatch: false,
      ...describe(detail, undefined, counterparty),
    });

    const announced = batches.reduce((count, it) => count + Number(textAt(it, "NbOfTxs") ?? 1), 0);
    const isBatch = details.length > 1 || announced > 1;
    if (!isBatch) {
      // The amount of a single detail can be in another currency, or include charges. The entry has what was booked.
      return [{ ...transaction(total, details[0]), ...describe(details[0], entry, counterparty) }];
    }

    const parts = details.flatMap((detail, index) => {
      const amount = this.shareOf(detail, total.currency, isCredit);
      return amount === undefined ? [] : [transaction(amount, detail, index)];
    });
    const sum = parts.reduce((before, it) => before + it.amount.value, 0n);
    const isComplete = parts.length === details.length && sum === total.value;
    return isComplete ? parts : [{ ...transaction(total), isUnsplitBatch: true }];
  }

  /** The detail's amount, if it has one in the entry's currency and direction. */
  private shareOf(detail: XmlElement, currency: string, isCredit: boolean): BankAmount | undefined {
    if (childAt(detail, "CdtDbtInd") !== undefined && this.isCredit(detail) !== isCredit) return undefined;
    return [
      childAt(detail, "Amt"),
      ...["TxAmt", "InstdAmt"].map((it) => childAt(detail, "AmtDtls", it, "Amt")),
    ]
      .map((it) => it && this.amount(it))
      .find((it) => it?.currency === currency);
  }

  private amount(element: XmlElement): BankAmount {
    const [match, whole = "", fraction = ""] = DECIMAL.exec(element.text) ?? [];
    const currency = element.attributes.get("Ccy") ?? "";
    if (match === undefined || !/\d/.test(match)) {
      this.fail(element, `expected an amount without a sign and with at most ${BANK_DECIMALS} decimals`);
    }
    if (!/^[A-Z]{3}$/.test(currency)) this.fail(element, "the amount has no currency code in Ccy");
    return { value: BigInt(whole + fraction.padEnd(BANK_DECIMALS, "0")), currency };
  }

  private isCredit(parent: XmlElement): boolean {
    const indicator = this.onlyChild(parent, "CdtDbtInd");
    if (indicator.text !== "CRDT" && indicator.text !== "DBIT") this.fail(indicator, "expected CRDT or DBIT");
    return indicator.text === "CRDT";
  }

  private onlyChild(parent: XmlElement, name: string): XmlElement {
    const [only, second] = childrenNamed(parent, name);
    if (only !== undefined && second === undefined) return only;
    return this.fail(parent, `<${parent.name}> must have exactly one <${name}>`);
  }
}
