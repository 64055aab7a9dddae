/** Creates the input files that a guide's commands name. Each file's content is unique to its page and name. */
import { createHash } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

const DOCUMENT = /^[\w -]+\.(?:pdf|txt|csv|ini|gcode|step|md)$/;
const MODEL = /^[\w -]+\.stl$/;
const IMAGE = /^[\w -]+\.(png|jpe?g)$/;
/** One pixel. Decoders ignore bytes after the end of an image. */
const PNG = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==",
  "base64",
);
const JPEG_START = Buffer.from("ffd8ffe000104a46494600", "hex");

/** A tetrahedron of 40 × 40 × 20 mm. */
export function stl(name: string): string {
  const [o, x, y, z] = ["0 0 0", "40 0 0", "0 40 0", "0 0 20"];
  const facets = [
    [o, y, x],
    [o, x, z],
    [o, z, y],
    [x, y, z],
  ].map(
    (corners) =>
      `facet normal 0 0 0\nouter loop\n${corners.map((it) => `vertex ${it}\n`).join("")}endloop\nendfacet\n`,
  );
  return `solid ${name}\n${facets.join("")}endsolid ${name}\n`;
}

export function createSampleFiles(page: string, words: readonly string[]): void {
  for (const [at, word] of words.entries()) {
    if (words[at - 1] === "--out" || existsSync(word)) continue;
    const tag = createHash("sha256")
      .update(`${basename(page)} ${word}`)
      .digest("hex");
    const image = IMAGE.exec(word)?.[1];
    if (MODEL.test(word)) writeFileSync(word, stl(tag));
    else if (DOCUMENT.test(word)) writeFileSync(word, `Sample document ${tag}\n`);
    else if (image !== undefined)
      writeFileSync(word, Buffer.concat([image === "png" ? PNG : JPEG_START, Buffer.from(tag)]));
  }
}
