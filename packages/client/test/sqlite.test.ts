import { expect, onTestFinished, test } from "vitest";
import { Sqlite } from "../native/sqlite.ts";

const INSERT = "INSERT INTO numbers VALUES (?)";

function open(readBigInts = false): Sqlite {
  const db = new Sqlite(":memory:", { setup: "CREATE TABLE numbers (n INTEGER UNIQUE)", readBigInts });
  onTestFinished(() => db.close());
  return db;
}

test.each([
  ["the wrapper", INSERT],
  ["SQLite", "INSERT OR ROLLBACK INTO numbers VALUES (?)"],
])("a transaction that %s rolls back keeps its error and undoes a nested one", (_, failing) => {
  const db = open();
  const change = () => {
    db.transaction(() => db.run(INSERT, [1]));
    db.run(failing, [1]);
  };
  expect(() => db.transaction(change)).toThrow("UNIQUE");
  expect(db.transaction(() => db.run(INSERT, [2]))).toBe(1);
  expect(db.all("SELECT n FROM numbers")).toEqual([{ n: 2 }]);
});

test("with readBigInts, a 64-bit integer is read exactly", () => {
  const n = 2n ** 63n - 1n;
  expect(open(true).get("SELECT ? AS n", [n])).toEqual({ n });
});
