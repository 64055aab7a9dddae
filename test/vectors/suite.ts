import { p256SignatureFromDer, type SignatureVerifier, type SignedItem } from "@touchmark/core";

/**
 * The signature compliance suite. Every implementation verifies every case, singly and in batches. Each
 * result is compared with the other implementations and with the expected result.
 */
export interface SignatureCase {
  readonly name: string;
  readonly item: SignedItem;
  /** For `der`, the implementation under test first converts the signature from DER. */
  readonly form: "raw" | "der";
  /** Undefined if the implementations only have to agree with each other. */
  readonly expected: boolean | undefined;
}

export interface Source {
  readonly name: string;
  readonly cases: readonly SignatureCase[];
}

export interface Implementation {
  readonly name: string;
  readonly verifier: SignatureVerifier;
  readonly fromDer: (der: Uint8Array) => Uint8Array | undefined;
}

export interface SourceReport {
  readonly source: string;
  readonly cases: number;
  /**
   * The number of cases on which the results differ between implementations or between single and batch mode.
   */
  readonly disagreements: number;
  /** The number of cases on which some result differs from the expected one. */
  readonly wrongExpected: number;
  /** Descriptions of the first few failures. */
  readonly details: readonly string[];
}

export function implementation(
  name: string,
  verifier: SignatureVerifier,
  fromDer: (der: Uint8Array) => Uint8Array | undefined = p256SignatureFromDer,
): Implementation {
  return { name, verifier, fromDer };
}

export function rawCase(name: string, item: SignedItem, expected: boolean | undefined): SignatureCase {
  return { name, item, form: "raw", expected };
}

/** A typical batch size for a verifier thread. */
const BATCH_ITEMS = 64;
const DETAILS_MAX = 12;

const REJECTED = 0;
const ACCEPTED = 1;
/** The verifier threw or returned a malformed result. This always counts as a disagreement. */
const BROKEN = 2;

function readItem(subject: Implementation, testCase: SignatureCase): SignedItem | undefined {
  if (testCase.form === "raw") return testCase.item;
  const signature = subject.fromDer(testCase.item.signature);
  return signature === undefined ? undefined : { ...testCase.item, signature };
}

function verifySingle(subject: Implementation, item: SignedItem | undefined): number {
  if (item === undefined) return REJECTED;
  try {
    return subject.verifier.verify(item) ? ACCEPTED : REJECTED;
  } catch {
    return BROKEN;
  }
}

function verifyBatch(subject: Implementation, items: readonly SignedItem[]): readonly number[] {
  try {
    const results = Array.from(subject.verifier.verifyBatch(items));
    if (results.length === items.length) return results;
  } catch {
    // Reported as BROKEN below.
  }
  return items.map(() => BROKEN);
}

function verifyInBatches(subject: Implementation, items: readonly (SignedItem | undefined)[]): number[] {
  const present = items.filter((item) => item !== undefined);
  const results: number[] = [];
  for (let at = 0; at < present.length; at += BATCH_ITEMS) {
    results.push(...verifyBatch(subject, present.slice(at, at + BATCH_ITEMS)));
  }
  let next = 0;
  return items.map((item) => (item === undefined ? REJECTED : (results[next++] ?? BROKEN)));
}

interface ResultRow {
  readonly label: string;
  readonly values: readonly number[];
}

function verifySource(subject: Implementation, source: Source): ResultRow[] {
  const items = source.cases.map((testCase) => readItem(subject, testCase));
  return [
    { label: subject.name, values: items.map((item) => verifySingle(subject, item)) },
    { label: `${subject.name} in batches`, values: verifyInBatches(subject, items) },
  ];
}

export function runSource(subjects: readonly Implementation[], source: Source): SourceReport {
  const results = subjects.flatMap((subject) => verifySource(subject, source));
  const details: string[] = [];
  let disagreements = 0;
  let wrongExpected = 0;
  source.cases.forEach((testCase, index) => {
    const actual = results.map(({ values }) => values[index]);
    const disagrees = actual.some((result) => result === BROKEN || result !== actual[0]);
    const expected = testCase.expected === undefined ? undefined : Number(testCase.expected);
    const isWrong = expected !== undefined && actual.some((result) => result !== expected);
    if (disagrees) disagreements += 1;
    if (isWrong) wrongExpected += 1;
    if ((disagrees || isWrong) && details.length < DETAILS_MAX) {
      const summary = results.map(({ label, values }) => `${label} ${values[index]}`).join(", ");
      details.push(`${source.name}: ${testCase.name}: expected ${expected ?? "agreement"}; ${summary}`);
    }
  });
  return { source: source.name, cases: source.cases.length, disagreements, wrongExpected, details };
}

export function runSuite(subjects: readonly Implementation[], sources: readonly Source[]): SourceReport[] {
  return sources.map((source) => runSource(subjects, source));
}
