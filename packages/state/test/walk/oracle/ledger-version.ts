/** L-18: follows the activations, and checks that exactly the operations of later versions are refused. */
import type { Named } from "../../../src/engine/registry.ts";
import { requiredVersion, versions } from "../../../src/engine/versions.ts";
import { registry } from "../../../src/modules/all.ts";
import type { StateEntries } from "./model.ts";

export class VersionModel {
  /** The version of the current block. */
  active = 1;
  private readonly startingAt = new Map<number, number>();

  constructor(genesis: StateEntries) {
    for (const [, [first]] of genesis.all(versions)) this.active = first?.version ?? 1;
  }

  beginBlock(height: number): void {
    this.active = this.startingAt.get(height) ?? this.active;
  }

  observe(event: Named): void {
    if (event.kind === "version.activated")
      this.startingAt.set(Number(event["height"]), Number(event["version"]));
  }

  /** The version that an operation needs is a declaration, like its name, so the oracle reads it too. */
  isActive(op: Named): boolean {
    return requiredVersion(registry, op) <= this.active;
  }
}
