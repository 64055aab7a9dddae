/**
 * N-216: the bill of process, which lists a version's production steps in order. Its SHA-256 is the version's
 * `processDigest`. The ledger never reads the file, so readers must treat it as untrusted input.
 */
import { bytesToUtf8, isRejection, type Result, reject, utf8Length, utf8ToBytes } from "@touchmark/core";
import { REQUIRED_STEPS_MAX, type Version } from "@touchmark/state";
import { InputError } from "../../errors.ts";

export const PROCESS_BYTES_MAX = 2_048;
export const STEP_KINDS = ["machine", "service", "inspection", "seal"] as const;

const HEADER = "touchmark.process/1";
/** The ledger's limit for a required step. */
const NAME_BYTES_MAX = 32;
const STEP = /^([^=:]+)(?:=([a-z]+))?(?::([^=:]+))?$/;
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/u;

export interface ProcessStep {
  readonly name: string;
  readonly by: (typeof STEP_KINDS)[number];
  /** The kind of machine or service, such as `printer`. It informs makers, and no record is checked against it. */
  readonly needs?: string;
}

function isName(text: string): boolean {
  return text === text.trim() && !UNPRINTABLE.test(text) && utf8Length(text) <= NAME_BYTES_MAX;
}

function stepIn(text: string): ProcessStep | undefined {
  const [, name, kind = "machine", needs] = STEP.exec(text) ?? [];
  const by = STEP_KINDS.find((it) => it === kind);
  if (name === undefined || by === undefined || !isName(name) || !isName(needs ?? "")) return undefined;
  return needs === undefined ? { name, by } : { name, by, needs };
}

/** Parses `NAME[=KIND][:NEEDS]`, such as `anneal=service:heat treatment`. The default kind is `machine`. */
export function parseProcessStep(text: string): ProcessStep {
  const step = stepIn(text);
  if (step !== undefined) return step;
  throw new InputError(
    `the step ${JSON.stringify(text)} is invalid`,
    `Write it as print, print=machine:printer, anneal=service, inspect=inspection or seal=seal. A name has 1 to ${NAME_BYTES_MAX} bytes.`,
  );
}

/** For example "anneal (service: heat treatment)". */
export function describeProcessStep({ name, by, needs }: ProcessStep): string {
  if (needs !== undefined) return `${name} (${by}: ${needs})`;
  return name === by ? name : `${name} (${by})`;
}

export function encodeProcess(steps: readonly ProcessStep[]): Uint8Array {
  return utf8ToBytes(processText(steps));
}

export function processText(steps: readonly ProcessStep[]): string {
  const lines = steps.map(({ name, by, needs }) => `${name}=${by}${needs === undefined ? "" : `:${needs}`}`);
  return `${[HEADER, ...lines].join("\n")}\n`;
}

/** Parses a bill of process. A rejection has a readable `reason`. The caller checks the digest. */
export function parseProcess(bytes: Uint8Array): Result<readonly ProcessStep[], "PROCESS_INVALID"> {
  const invalid = (reason: string) => reject("PROCESS_INVALID", { reason });
  const text = bytes.length <= PROCESS_BYTES_MAX ? bytesToUtf8(bytes) : undefined;
  const steps = (text ?? "")
    .split("\n")
    .slice(1)
    .flatMap((it) => stepIn(it) ?? []);
  // Writing the steps again must give the same text, which also rejects every line that `stepIn` skipped.
  if (text !== processText(steps)) return invalid("the bill of process is malformed");

  if (steps.length === 0 || steps.length > REQUIRED_STEPS_MAX) {
    return invalid(`a bill of process has 1 to ${REQUIRED_STEPS_MAX} steps`);
  }
  if (new Set(steps.map((it) => it.name)).size < steps.length) return invalid("a step is given twice");
  if (steps.slice(machineSteps(steps).length).some((it) => it.by === "machine")) {
    return invalid("machine steps make the unit, so they must come first. Later work is a service");
  }
  return steps;
}

/** The version's `requiredSteps`. */
export function machineSteps(steps: readonly ProcessStep[]): readonly string[] {
  return steps.filter((it) => it.by === "machine").map((it) => it.name);
}

/**
 * A version's steps, given the file with its `processDigest`. Undefined if that file is absent or invalid, or if it
 * contradicts the steps that the ledger requires.
 */
export function processOf(
  { processDigest, requiredSteps }: Pick<Version, "processDigest" | "requiredSteps">,
  file: Uint8Array | undefined,
): readonly ProcessStep[] | undefined {
  if (processDigest === undefined) return requiredSteps.map((name) => ({ name, by: "machine" }));
  const steps = file && parseProcess(file);
  if (steps === undefined || isRejection(steps)) return undefined;
  return JSON.stringify(machineSteps(steps)) === JSON.stringify(requiredSteps) ? steps : undefined;
}
