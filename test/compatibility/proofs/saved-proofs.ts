/** Proof files that each ledger version has written. Those of a released version are never written again. */
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TrustPoint, trustPoint } from "@touchmark/client/light";
import { fromJson, isRejection, type Json, toJson } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/state";
import { RELEASED_VERSION } from "../schemas/recording.ts";

export const ADVICE = "Saved proof files must still verify. See docs/guide/changing-a-rule.md";

export interface SavedProof {
  readonly trusted: TrustPoint;
  readonly proof: Json;
}

/** Reads the files of all versions. Under `pnpm record`, it first writes the file of an unreleased version. */
export async function savedProofs(
  directory: string,
  create: () => Promise<SavedProof>,
): Promise<readonly SavedProof[]> {
  const current = join(directory, `version-${LEDGER_VERSION}.json`);
  if (process.env["TOUCHMARK_RECORD_GOLDEN"] !== undefined && RELEASED_VERSION !== LEDGER_VERSION) {
    const { trusted, proof } = await create();
    writeFileSync(current, `${JSON.stringify({ trusted: toJson(trustPoint, trusted), proof })}\n`);
  }
  if (!existsSync(current)) throw new Error(`${current} is missing. Run \`pnpm record vectors\`.`);
  return globSync(join(directory, "version-*.json")).map((file) => {
    const saved = JSON.parse(readFileSync(file, "utf8"));
    const trusted = fromJson(trustPoint, saved.trusted);
    if (isRejection(trusted)) throw new Error(`${file} has an unreadable trust point: ${trusted}`);
    return { trusted, proof: saved.proof };
  });
}
