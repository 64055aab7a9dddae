/** N-599: a node stops instead of working on a height whose ledger secret it lacks. */
import { type SaltSource, type SecretHolder, type StateView, saltSourceAt } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";

export function requireSaltSource(chain: SecretHolder, state: StateView, height: number): SaltSource {
  const salts = saltSourceAt(chain, state, height);
  if (salts === undefined) throw new NodeError("SECRET_OUTDATED", { at: `height ${height}` });
  return salts;
}
