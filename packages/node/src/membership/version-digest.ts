/** L-1023: this binary's declarations of a ledger version, and their digest. */
import { DEFAULT_SETTINGS, defaultParams, epochParams, RULES, rulesAt } from "@touchmark/consensus";
import { type Digest, utf8ToBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { declarationLine, type Ledger, ledgerDeclarations } from "@touchmark/engine";

/** Some defaults of consensus depend on the number of validators. */
const SAMPLED_VALIDATOR_COUNTS = [1, 4, 7, 16, 31];

/** One line for each declaration of the ledger and of consensus, in ascending order. */
export function versionDeclarations(ledger: Ledger, version: number): readonly string[] {
  const defaults = SAMPLED_VALIDATOR_COUNTS.flatMap((length) => {
    const config = { params: defaultParams(length), genesis: { validators: { length } } };
    return Object.entries(epochParams(config, RULES, { ...DEFAULT_SETTINGS, version }, length));
  });
  return [
    ...ledgerDeclarations(ledger, nativeHasher, version),
    ...[...Map.groupBy(defaults, ([name]) => name)].map(([name, all]) =>
      declarationLine(
        `consensus default ${name}`,
        all.map(([, it]) => it),
      ),
    ),
    ...Object.entries(rulesAt(RULES, version))
      .filter(([name]) => name !== "upgrades")
      .map(([name, it]) => declarationLine(`consensus rules ${name}`, it)),
  ].sort((a, b) => (a < b ? -1 : 1));
}

/** The version must be supported. */
export function versionDigest(ledger: Ledger, version: number): Digest {
  return nativeHasher.sha256(utf8ToBytes(versionDeclarations(ledger, version).join("\n")));
}
