/** N-374: stops before signing an operation that the chain's ledger version does not have. */
import { type Op, registry, requiredVersion, type VersionSchedule } from "@touchmark/state";
import { InputError } from "./errors.ts";

/** Something that the caller wants to use, such as "meter.report", and the version that introduced it. */
export interface VersionNeed {
  readonly subject: string;
  readonly version: number;
}

/** The operation that needs the latest version. Undefined if version 1 has them all. They must be valid. */
export function versionNeedOf(ops: readonly Op[]): VersionNeed | undefined {
  const needs = ops.map((op) => {
    const version = requiredVersion(registry, op);
    const isNew = registry.operation(op.kind).since === version;
    return { subject: isNew ? op.kind : `${op.kind} with these options`, version };
  });
  return needs.filter((it) => it.version > 1).sort((a, b) => b.version - a.version)[0];
}

export function requireActive(
  { active, scheduled }: VersionSchedule,
  { subject, version }: VersionNeed,
): void {
  if (version <= active) return;
  const next = scheduled.find((it) => it.version >= version);
  throw new InputError(
    `${subject} needs ledger version ${version}, but this network runs version ${active}`,
    next === undefined
      ? `The validators can activate it: touchmark proposal open activate-version ${version}`
      : `Try again after block ${next.from}, which activates version ${next.version}.`,
    "VERSION_NOT_ACTIVE",
  );
}
