import { Window } from "happy-dom";
import { h, render } from "preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { actionsColumn, Table } from "../src/ui/tables/table.tsx";

function newDocument() {
  const { document } = new Window();
  vi.stubGlobal("document", document);
  onTestFinished(() => void vi.unstubAllGlobals());
  return document;
}

test.each([
  { shown: 4, all: 4, hasDownload: false },
  { shown: 5, all: 5, hasDownload: true },
  { shown: 2, all: 5, hasDownload: true },
])("a table that shows $shown of $all rows has a download: $hasDownload", ({ shown, all, hasDownload }) => {
  const document = newDocument();
  const allRows = Array.from({ length: all }, (_, at) => at);
  const columns = [{ header: "Number", cell: String }];
  const props = { label: "Lots", columns, rows: allRows.slice(0, shown), allRows, keyOf: String };
  render(h(Table<number>, props), document.body);
  expect(document.body.textContent.includes("Download CSV")).toBe(hasDownload);
});

test("a table leaves out the columns that are empty in every row, and keeps one of zeros", () => {
  const document = newDocument();
  const columns = [
    { header: "Note", cell: () => undefined },
    { header: "Returned", cell: () => 0 },
    { header: "Expiry", cell: () => "–" },
    { header: "Batch", cell: (row: number) => (row === 2 ? "B-2" : "") },
    actionsColumn<number>(() => false),
  ];
  render(h(Table<number>, { label: "Lots", columns, rows: [1, 2], keyOf: String }), document.body);
  const textsOf = (tag: string) => [...document.querySelectorAll(tag)].map((it) => it.textContent);
  expect(textsOf("th")).toEqual(["Returned", "Batch"]);
  expect(textsOf("td")).toEqual(["0", "", "0", "B-2"]);
});
