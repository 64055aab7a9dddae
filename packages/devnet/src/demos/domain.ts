import type { DomainName } from "@touchmark/importer/internal/catalog";
import type { Demo } from "./demo.ts";

export interface Domain {
  readonly name: DomainName;
  /** Each throws `mismatchError` if a result is wrong. */
  readonly demos: Readonly<Record<string, (demo: Demo) => Promise<void>>>;
  /** The other optional domains that its demos use. */
  readonly demosNeed?: readonly DomainName[];
  /** The devnet's values of an optional domain's parameters. */
  readonly parameters?: Readonly<Record<string, string>>;
}
