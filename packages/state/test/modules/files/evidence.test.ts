import { must } from "@touchmark/core";
import { participants } from "@touchmark/engine";
import { expect, test } from "vitest";
import { PARTY_DOCUMENTS_MAX } from "../../../src/records/orders.ts";
import { digestOf } from "../../support/parties.ts";
import { evidenceOp } from "./evidence-fixture.ts";
import { FileFixture } from "./file-fixture.ts";

test("I-5 a suspended party stores bounded evidence for its own dispute", () => {
  const it = new FileFixture();
  const [op, cy] = [evidenceOp(it), it.ledger.id("Cy")];
  const record = must(it.ledger.store.view.get(participants, cy), "a participant");
  it.ledger.plant(participants, cy, { ...record, status: "SUSPENDED", suspendedFrom: "VERIFIED" });
  expect([it.code("Cy", it.storeOp(op.digest)), it.code("Ada", op)]).toEqual(["SUSPENDED", "NOT_YOURS"]);
  for (let at = 0; at < PARTY_DOCUMENTS_MAX; at++)
    expect(it.ledger.send("Cy", { ...op, digest: digestOf(`page ${at}`) }).events).toContainEqual(
      expect.objectContaining({ kind: "file.granted", grantee: it.ledger.id("Ada") }),
    );
  expect(it.code("Cy", op)).toBe("LIST_FULL");
});
