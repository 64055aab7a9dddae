import { PART_SOURCES_MAX } from "../../src/records/designs.ts";
import { PartFixture, registerPartsOp } from "../modules/designs/part-fixture.ts";
import { digestOf } from "../support/parties.ts";
import { casesOf, close, dropRoles } from "./cases.ts";

export const PARTS = casesOf((options) => new PartFixture(options), {
  "part.register": {
    ok: (it) => it.part("Mia"),
    PART_EXISTS: (it) => it.code("Mia", registerPartsOp({}, {})),
    ROLE_MISSING: (it) => {
      dropRoles(it.ledger, "Mia");
      it.code("Mia", registerPartsOp({}));
    },
  },
  "part.correct": {
    ok: (it) =>
      it.code("Mia", { kind: "part.correct", version: it.part("Mia"), reason: "Typo", name: "", unit: "mg" }),
  },
  "part.share": {
    ok: (it) => it.share("Mia", it.part("Mia"), "Max"),
    NOT_YOURS: (it) => it.share("Max", it.part("Mia"), "Ada"),
    WRONG_STATUS: (it) => it.share("Ada", it.register("Ada"), "Max", true),
    SAME_PARTY: (it) => it.share("Mia", it.part("Mia"), "Mia"),
    CLOSED: (it) => {
      close(it.ledger, "Max");
      it.share("Mia", it.part("Mia"), "Max");
    },
  },
  "part.map": {
    ok: (it) => it.map("Mia", it.part("Mia"), it.part("Max")),
    NOT_YOURS: (it) => it.map("Ada", it.part("Mia"), it.part("Max")),
    SAME_PARTY: (it) => it.map("Mia", it.part("Mia"), it.part("Mia", { number: "P2" })),
    PART_UNIT_MISMATCH: (it) => it.map("Mia", it.part("Mia"), it.part("Max", { unit: "mg" })),
    ALREADY_MAPPED: (it) => {
      const supplied = it.part("Max");
      for (const number of ["P1", "P2"]) it.map("Mia", it.part("Mia", { number }), supplied);
    },
    LIST_FULL: (it) => {
      const version = it.part("Mia");
      const mappings = Array.from({ length: PART_SOURCES_MAX + 1 }, (_, at) => ({
        version,
        source: { kind: "outside", supplier: digestOf("Bolt & Co"), number: `${at}` } as const,
      }));
      it.code("Mia", { kind: "part.map", mappings });
    },
  },
  "part.unmap": {
    ok: (it) => {
      const [own, supplied] = [it.part("Mia"), it.part("Max")];
      it.map("Mia", own, supplied);
      it.unmap("Mia", own, supplied);
    },
    NOT_YOURS: (it) => it.unmap("Max", it.part("Mia"), it.part("Max")),
    WRONG_STATUS: (it) => it.unmap("Mia", it.part("Mia"), it.part("Max")),
  },
});
