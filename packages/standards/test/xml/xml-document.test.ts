import { expect, test } from "vitest";
import { childAt, parseXml } from "../../src/index.ts";

const parse = (text: string) => parseXml("a.xml", Buffer.from(text));

test.each([
  [
    "an entity definition",
    '<!DOCTYPE a [<!ENTITY b SYSTEM "file:///etc/passwd">]>\n<a>&b;</a>',
    "line 1: <!DOCTYPE>",
  ],
  ["an unknown entity", "<a>\n&b;</a>", "line 2: malformed XML"],
  ["a missing end", "<a>\n<b></b>\n", "line 3: malformed XML"],
  ["a wrong end tag", "<a>\n<b></a>", "line 2: malformed XML"],
  ["two roots", "<a/><a/>", "line 1: malformed XML"],
  ["no content", "", "line 1: malformed XML"],
  ["deep nesting", "<a>".repeat(65), "line 1: elements are nested more than 64 deep"],
  [
    "many attributes",
    `<a ${Array.from({ length: 65 }, (_, at) => `b${at}=""`).join(" ")}/>`,
    "line 1: an element has more",
  ],
])("a document with %s is rejected with its line", (_, text, message) => {
  expect(() => parse(text)).toThrow(`a.xml, ${message}`);
});

test.each([
  ["utf8", "\ufeff"],
  ["utf16le", "\ufeff"],
  ["latin1", '<?xml version="1.0" encoding="ISO-8859-1"?>'],
] as const)("text, CDATA and prefixed names are read in %s", (encoding, start) => {
  const bytes = Buffer.from(`${start}<a>\n<q:b id="1"> Ø &amp; <![CDATA[<5]]> </q:b></a>`, encoding);
  const element = childAt(parseXml("a.xml", bytes), "b");
  expect(element).toMatchObject({ text: "Ø & <5", line: 2, attributes: new Map([["id", "1"]]) });
});
