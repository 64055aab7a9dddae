import { Window } from "happy-dom";
import { h, render } from "preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { actionsColumn, Table } from "../src/ui/tables/table.tsx";

test("a table leaves out the columns that are empty in every row, and keeps one of zeros", () => {
  const { document } = new Window();
  vi.stubGlobal("document", document);
  onTestFinished(() => void vi.unstubAllGlobals());
  const columns = [
    { header: "Note", cell: () => undefined },
    { header: "Returned", cell: () => 0 },
    { header: "Expiry", cell: () => "–" },
    { header: "Batch", cell: (row: number) => (row === 2 ? "B-2" : "") },
    actionsColumn<number>(() => false),
  ];
  render(h(Table<number>, { label: "Lots", columns, rows: [1, 2], keyOf: String }), Object(document.body));
  const textsOf = (tag: string) => [...document.querySelectorAll(tag)].map((it) => it.textContent);
  expect(textsOf("th")).toEqual(["Returned", "Batch"]);
  expect(textsOf("td")).toEqual(["0", "", "0", "B-2"]);
});
