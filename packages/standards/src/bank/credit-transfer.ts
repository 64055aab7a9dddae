/** Writes a payment instruction as pain.001.001.09. */
import { element, leaf, type XmlElement, xmlDocument } from "../xml/xml-writer.ts";
import type { BankAccount } from "./identifiers.ts";

export interface CreditTransfer {
  /** At most 35 characters. It is the id of the message and of the payment, so a bank rejects a second copy. */
  readonly id: string;
  readonly createdAt: Date;
  /** A decimal, such as "49.99". */
  readonly amount: string;
  readonly currency: string;
  readonly debtor: BankAccount;
  readonly creditor: BankAccount;
  /** The text on the creditor's statement, of at most 140 characters. */
  readonly remittance: string;
}

/** `name` is the message and its version, such as "pain.001.001.09". */
export function iso20022Document(name: string, message: XmlElement): string {
  const attributes = { xmlns: `urn:iso:std:iso:20022:tech:xsd:${name}` };
  return xmlDocument({ name: "Document", attributes, content: [message] });
}

export function creditTransferXml(transfer: CreditTransfer): string {
  const { id, amount, currency, debtor, creditor } = transfer;
  const time = transfer.createdAt.toISOString();
  const isSepa = currency === "EUR";
  const totals = [leaf("NbOfTxs", "1"), leaf("CtrlSum", amount)];
  const bank = leaf("BICFI", debtor.bic) ?? element("Othr", leaf("Id", "NOTPROVIDED"));
  const header = element(
    "GrpHdr",
    leaf("MsgId", id),
    leaf("CreDtTm", time.replace(/\.\d+/, "")),
    ...totals,
    element("InitgPty", leaf("Nm", debtor.holder)),
  );
  const payment = element(
    "CdtTrfTxInf",
    element("PmtId", leaf("InstrId", id), leaf("EndToEndId", id)),
    element("Amt", leaf("InstdAmt", amount, { Ccy: currency })),
    element("Cdtr", leaf("Nm", creditor.holder)),
    element("CdtrAcct", element("Id", leaf("IBAN", creditor.iban))),
    element("RmtInf", leaf("Ustrd", transfer.remittance)),
  );
  const block = element(
    "PmtInf",
    leaf("PmtInfId", id),
    leaf("PmtMtd", "TRF"),
    // The statement must show the payment with its own id.
    leaf("BtchBookg", "false"),
    ...totals,
    isSepa ? element("PmtTpInf", element("SvcLvl", leaf("Cd", "SEPA"))) : undefined,
    element("ReqdExctnDt", leaf("Dt", time.slice(0, time.indexOf("T")))),
    element("Dbtr", leaf("Nm", debtor.holder)),
    element("DbtrAcct", element("Id", leaf("IBAN", debtor.iban))),
    element("DbtrAgt", element("FinInstnId", bank)),
    leaf("ChrgBr", isSepa ? "SLEV" : "SHAR"),
    payment,
  );
  return iso20022Document("pain.001.001.09", element("CstmrCdtTrfInitn", header, block));
}
