/** L-1023: this binary's declarations, and their digest. */
import { DEFAULT_SETTINGS, defaultParams, epochParams, RULES, rulesAt } from "@touchmark/consensus";
import { type Digest, utf8ToBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { declarationLine, LEDGER_VERSION, type Ledger, ledgerDeclarations } from "@touchmark/engine";

/** Some defaults of consensus depend on the number of validators. */
const SAMPLED_VALIDATOR_COUNTS = [1, 4, 7, 16, 31];

function consensusDeclarations(version: number): readonly string[] {
  const defaults = SAMPLED_VALIDATOR_COUNTS.flatMap((length) => {
    const config = { params: defaultParams(length), genesis: { validators: { length } } };
    return Object.entries(epochParams(config, RULES, { ...DEFAULT_SETTINGS, version }, length));
  });
  return [
    ...[...Map.groupBy(defaults, ([name]) => name)].map(([name, all]) =>
      declarationLine(
        `consensus ${version} default ${name}`,
        all.map(([, it]) => it),
      ),
    ),
    ...Object.entries(rulesAt(RULES, version))
      .filter(([name]) => name !== "upgrades")
      .map(([name, it]) => declarationLine(`consensus ${version} rules ${name}`, it)),
  ];
}

/** One line for each declaration, in ascending order. Consensus keeps the rules of earlier versions (E-12). */
export function versionDeclarations(ledger: Ledger): readonly string[] {
  const consensus = Array.from({ length: LEDGER_VERSION }, (_, at) => consensusDeclarations(at + 1));
  return [...ledgerDeclarations(ledger, nativeHasher), ...consensus.flat()].sort((a, b) => (a < b ? -1 : 1));
}

export function versionDigest(ledger: Ledger): Digest {
  return nativeHasher.sha256(utf8ToBytes(versionDeclarations(ledger).join("\n")));
}
