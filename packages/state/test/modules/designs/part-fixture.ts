import type { Id } from "@touchmark/core";
import type { Part } from "../../../src/records/designs.ts";
import { idIn } from "../certification/world.ts";
import { DesignFixture } from "./design-fixture.ts";

export function registerPartsOp(...drafts: readonly Partial<Part>[]) {
  const parts = drafts.map((it) => ({ number: "P1", revision: "", name: "", unit: "pcs", ...it }));
  return { kind: "part.register", parts, currency: "EUR" } as const;
}

export class PartFixture extends DesignFixture {
  part(by: string, draft: Partial<Part> = {}): Id<"vers"> {
    return idIn(this.ledger.send(by, registerPartsOp(draft)), "part.registered", "vers", "version");
  }

  share(by: string, version: Id<"vers">, company: string, mayMake = false): string {
    return this.code(by, { kind: "part.share", versions: [version], with: this.ledger.id(company), mayMake });
  }

  map(by: string, version: Id<"vers">, supplied: Id<"vers">): string {
    return this.code(by, {
      kind: "part.map",
      mappings: [{ version, source: { kind: "version", version: supplied } }],
    });
  }

  unmap(by: string, version: Id<"vers">, supplied: Id<"vers">): string {
    return this.code(by, { kind: "part.unmap", version, source: { kind: "version", version: supplied } });
  }
}
