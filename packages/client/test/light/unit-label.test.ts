import { idToText, toId } from "@touchmark/core";
import { encode } from "uqr";
import { expect, test } from "vitest";
import { labelSvg, passportUrl } from "../../src/light/unit-label.ts";

const UNIT = toId("unit", new Uint8Array(20).fill(7));
const LABEL = { url: passportUrl("https://node.example", UNIT), title: "Hub", serial: "HUB-1", maker: "mia" };

test("a label links to a node's passport or to a static one", () => {
  const id = idToText("unit", UNIT);
  expect(passportUrl("https://node.example/", UNIT)).toBe(`https://node.example/p/${id}`);
  expect(passportUrl("https://brand.example/p.html", UNIT)).toBe(`https://brand.example/p.html#${id}`);
});

test("a label draws exactly the modules of its URL's QR code", () => {
  const drawn = [...labelSvg(LABEL).matchAll(/M(\d+) (\d+)h1/g)].map(([, x, y]) => `${x} ${y}`);
  const { data } = encode(LABEL.url, { ecc: "M", border: 4 });
  expect(drawn).toEqual(data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`${x} ${y}`] : []))));
});

test("participants' text cannot add markup to a label", () => {
  const attack = '</text><script a="\u0000\u202e&">';
  const svg = labelSvg({ ...LABEL, title: attack, serial: attack, maker: attack });
  const tags = new Set([...svg.matchAll(/<\/?([^\s>/]*)/g)].map(([, name]) => name));
  expect([...tags]).toEqual(["svg", "title", "rect", "path", "text"]);
  expect(svg).not.toMatch(/&(?!#\d+;)|[^\P{Cc}\n]|\p{Cf}/u);
});

test("a label shortens a long title but never a serial number", () => {
  const serial = "0123456789abcdef".repeat(4);
  const svg = labelSvg({ ...LABEL, title: "word ".repeat(40).trim(), serial });
  const lines = [...svg.matchAll(/<text[^>]*>([^<]*)/g)].map(([, text]) => text);
  expect(lines.slice(0, 2)).toEqual(["word word word", "word word word…"]);
  expect(lines.join("")).toContain(serial);
});
