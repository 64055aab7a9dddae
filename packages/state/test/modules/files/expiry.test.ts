import { DAY, HOUR } from "@touchmark/core";
import { parameters } from "@touchmark/engine";
import { readAll } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { REPORTED_FILES_MAX } from "../../../src/modules/files/expiry.ts";
import { PARAMETERS } from "../../../src/records/all.ts";
import { files, missingReports } from "../../../src/records/files.ts";
import { fileViolations } from "../../invariants/files.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { admission, code, sendOk } from "../identity/world.ts";
import { FileFixture } from "./file-fixture.ts";

const QUORUM = ["Reg", "Reg2", "Cert"];

function setUp() {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  for (const name of ["A", "B", "Nova"]) sendOk(ledger, "Reg", admission(ledger, name));
  const storeOp = () => ({
    ...fixture.storeOp(digestOf("model"), fixture.custody(2)),
    digest: digestOf(`${ledger.blocks.length}`),
    size: 1,
  });
  const register = (by: string) => idIn(ledger.send(by, storeOp()), "file.registered", "file", "file");
  const report = (validators: readonly string[], ...ids: ReturnType<typeof register>[]) => {
    for (const it of validators)
      sendOk(ledger, `validator of ${it}`, { kind: "file.reportMissing", files: ids });
    return ids.filter((id) => ledger.view.get(files, id)?.status === "REMOVED").length;
  };
  return { ledger, storeOp, register, report };
}

test("F-12 free accounts lose the storage that they reserved without an upload", () => {
  const { ledger, storeOp, register, report } = setUp();
  ledger.plant(parameters, PARAMETERS.customerStorageMiB.number, { kind: "number", value: 4 });
  const ids = Array.from({ length: REPORTED_FILES_MAX }, (_, i) => register(i % 2 === 0 ? "A" : "B"));
  ledger.wait(2n * DAY);
  expect(report(["Reg", "Reg", "Reg2"], ...ids)).toBe(0);
  expect(code(ledger, "Nova", storeOp())).toBe("CUSTOMER_STORAGE_FULL");
  expect(report(["Cert"], ...ids)).toBe(ids.length);
  expect(code(ledger, "Nova", storeOp())).toBe("ok");
  expect([...fileViolations(ledger.store), ...readAll(ledger.store, missingReports)]).toEqual([]);
});

test.each([
  ["a recent file", "Nova", 2n * DAY - HOUR],
  ["an old file", "Nova", 9n * DAY],
  ["a verified participant's file", "Cy", 3n * DAY],
])("F-12 reports do not remove %s", (_, by, age) => {
  const { ledger, register, report } = setUp();
  const file = register(by);
  ledger.wait(age);
  expect(report(QUORUM, file)).toBe(0);
});

test("F-12 reports about a file's former bytes do not count against its new ones", () => {
  const { ledger, register, report } = setUp();
  const file = register("Nova");
  ledger.wait(2n * DAY);
  report(["Reg", "Reg2"], file);
  sendOk(ledger, "Nova", { kind: "file.replace", file, replacement: register("Nova") });
  ledger.wait(2n * DAY);
  expect(report(["Cert"], file)).toBe(0);
});
