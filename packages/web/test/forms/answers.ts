/** What a user would enter in each control, on a devnet with the manufacturing demo. */
import { newKey, signerOf } from "@touchmark/client/keys";
import { bytesToHex, equalBytes, type IdKind, idToText, toId } from "@touchmark/core";
import { TaskClient, TaskInput } from "@touchmark/tasks/internal";
import { vi } from "vitest";
import { stl } from "../../../../test/support/guides/sample-files.ts";
import type { Answers, Question } from "./variants.ts";

/** The name or id of a record, by the kind of its id. */
export type Records = Readonly<Partial<Record<IdKind, string>>>;
/** By label. A key can start with the first words of a task's name and a colon. */
export type Samples = Readonly<Record<string, string | File | undefined>>;

const MODEL = new File([stl("box")], "box.stl");
const PICTURE = new File([Buffer.from("\x89PNG\r\n\x1a\n0000", "latin1")], "box.png");

const BY_ARGUMENT: Samples = {
  amount: "5",
  "amount|percent": "5%",
  duration: "7d",
  "duration|date": "7d",
  "effect[=quantity]": "write-off=5kg",
  file: MODEL,
  "meter=value": "hours=120",
  "name=value": "mass=20g",
  number: "2",
  participant: "max",
  partner: "max",
  percent: "5%",
  quantity: "20g",
  url: "https://example.org",
};

/** Only the controls whose hint has no usable example. */
const BY_LABEL: Samples = {
  "Design file": MODEL,
  Module: `notes@1.0.0:${"0".repeat(64)}`,
  "governance.proposal.create.activate-version: Digest": "5e".repeat(32),
  "Device key": bytesToHex(signerOf(newKey()).publicKey),
  "Key request": new File(
    [
      JSON.stringify({
        kind: "machine",
        participant: idToText("acct", toId("acct", new Uint8Array(20))),
        chainId: "test",
        key: "3f".repeat(32),
        proof: "3f".repeat(64),
      }),
    ],
    "machine.json",
  ),
  "Node key": bytesToHex(signerOf(newKey()).publicKey),
  "Encryption key": "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p",
  "Company prefix": "9521234",
  Country: "DE",
  "New value": "200",
  Market: "EU",
  GTIN: "09521234000013",
  "Credit id": "3f9a".repeat(16),
  IBAN: "DE89370400440532013000",
  "import: File": new File(
    ["number,revision,part,component,substitute,supplierPart,quantity,serial,reference"],
    "all.csv",
  ),
  "import: Columns": "revision=number",
  "import: Defaults": "revision=A",
  "import: Header row": "1",
  "import: Mapping": new File(["decimal: comma"], "mapping.yaml"),
  Inspector: "ivo",
  Arbiter: "arbiter",
  "Payments to others": "1 to sue on delivery",
  Pictures: PICTURE,
  "production.batch: Quantity": "2",
  "part.correct: Unit": "pcs",
  "production.deviation: Quantity": "2",
  "production.lot.import: Quantity": "2",
  "production.job.inspect: Units": "in,deg",
  "production.lot.create: Programme": "none",
  "shipment: Delivery note": "DN-71",
  "purchase: Partner": "Nord Pumps",
  "purchase.credit: Goods": "1=2",
  "shipment: Goods": "1=2",
  "shipment: Limits": "temperature C=2..8",
  "shipment: Logger key": "3f9a".repeat(16),
  "shipment: Packing file": new File(["pallet,part,quantity\nP1,Gear,2"], "packing.csv"),
  "shipment: Reading": new File(
    [JSON.stringify({ measure: "C", value: 1, at: "1", signature: "3f".repeat(64) })],
    "reading.json",
  ),
  "shipment: Scans": new File(["106141412345678908"], "scans.txt"),
  "shipment: SSCCs": "106141412345678908",
  "Tag UID": "04A1B2C3D4E5F6",
  "Terms file": new File(["market: EU"], "terms.yaml"),
  Tolerances: "mass=20g+-2g",
  "service.recall.create: From": "2026-03-31T12:00Z",
  "service.recall.create: To": "2026-04-01T12:00Z",
  Town: "Potsdam",
  "Tracking link": "https://example.org",
  "Your own pictures": PICTURE,
};

const ABSENT = new Uint8Array(20);

function absentId(kind: IdKind): string {
  return idToText(kind, toId(kind, ABSENT));
}

/** Skips the lookup of a kind of record that the demo lacks, so that the task still reads its other fields. */
export function acceptAbsentRecords(): void {
  const [{ lookUp }, { get }] = [TaskInput.prototype, TaskClient.prototype];
  // A node in members mode denies the read of a private record that does not exist.
  vi.spyOn(TaskClient.prototype, "get").mockImplementation(async function (this: TaskClient, space, key) {
    return key instanceof Uint8Array && equalBytes(key, ABSENT)
      ? undefined
      : await get.call(this, space, key);
  });
  vi.spyOn(TaskInput.prototype, "lookUp").mockImplementation(async function (this: TaskInput, name, find) {
    return / ([a-z]+1q{32}\w+)$/.exec(name)?.[1] ?? (await lookUp.call(this, name, find));
  });
}

function recordSamples(records: Records, { chosen }: Question): Samples {
  const { vers, kit, lot, unit, mach, ordr, seal } = records;
  const subjects: Samples = { design: vers, stock: vers, test: vers, kit, lot, unit, machine: mach };
  const subject = chosen.map((it) => subjects[it]).find((it) => it !== undefined);
  return {
    Case: vers,
    "Eligible designs": vers,
    "Lots used": lot,
    "Inputs that return": lot,
    "Used, but not recorded": `${lot}=2g`,
    "Recorded, but not used": `${lot}=2g`,
    Lots: lot,
    "shipment: Parts": `${vers}=2`,
    "purchase: Lines": `${vers}=2`,
    // A row that names the part of a line must also have its due date, which is not a required control.
    "purchase.change: Lines": "line 1=2",
    "Only these records": ordr,
    Order: ordr,
    "Order or design": subject ?? "Gear",
    "design: Parts": `${vers}=2`,
    "Parts to install": `rotor=${unit}`,
    "Supplier's part": vers,
    "Remix of": vers,
    Subject: subject,
    "Unit or seal": seal,
    "Units or kits": subject ?? unit,
    "Unpaid units": unit,
    Withdrawal: absentId("hold"),
    "production.batch: Batch": absentId("lot"),
  };
}

function defaultAnswer(records: Records, { field, placeholder }: Question): string | File {
  if (field === undefined) return placeholder || "20";
  const { control, argument } = field.kind;
  const { hint = "", defaultText } = field.options;
  const idKind = control.kind === "record" ? control.entity.idKind : undefined;
  if (idKind !== undefined) return records[idKind] ?? absentId(idKind);
  if (control.kind === "file") return MODEL;
  const example = /(?:such as|for example) (\S+?)[.,]?(?: |$)/i.exec(hint)?.[1];
  return defaultText ?? BY_ARGUMENT[argument] ?? example ?? "200";
}

export function answersFor(records: Records, samples: Samples): Answers {
  return (question) => {
    const { task, label } = question;
    const all = { ...BY_LABEL, ...recordSamples(records, question), ...samples };
    const words = task.name.split(".");
    const specific = words.map((_, at) => all[`${words.slice(0, at + 1).join(".")}: ${label}`]);
    return [all[label], ...specific].findLast((it) => it !== undefined) ?? defaultAnswer(records, question);
  };
}
