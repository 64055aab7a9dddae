/** Builds small STL and 3MF files, and lists the third-party samples that are kept next to the repository. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type ZipEntry, zip } from "../../../../test/support/zip.ts";
import { inMillimetres } from "../../src/files/catalogue/measurements.ts";
import { readModel } from "../../src/files/catalogue/read-model.ts";

const SAMPLES = join(import.meta.dirname, "..", "..", "..", "..", "..", "shared", "outside", "models");

/** The paths of the numpy-stl and 3MF Consortium samples. Empty, with a notice, if they are absent. */
export function thirdPartyModels(): readonly string[] {
  if (!existsSync(SAMPLES)) {
    process.stdout.write(`\nThird-party models were NOT tested: ${SAMPLES} does not exist.\n`);
    return [];
  }
  const names = readdirSync(SAMPLES, { recursive: true, encoding: "utf8" });
  return names.filter((it) => /\.(?:stl|3mf)$/.test(it)).map((it) => join(SAMPLES, it));
}

/** Reads a file that arrives in chunks of `chunkBytes`. */
export async function read(name: string, content: Uint8Array | string, chunkBytes = 65_536) {
  const bytes = Buffer.from(content);
  const stream = (offset: number) => {
    let at = offset;
    return new ReadableStream<Uint8Array>({
      pull(controller) {
        if (at >= bytes.length) return controller.close();
        controller.enqueue(bytes.subarray(at, at + chunkBytes));
        at += chunkBytes;
      },
    });
  };
  const model = await readModel({ name, source: { size: bytes.length, stream } });
  return { ...model, geometry: model.measurements && inMillimetres(model.measurements) };
}

/** A box of 10 × 20 × 30 with a corner at the origin. */
const CORNERS = [0, 1, 2, 3, 4, 5, 6, 7].map((i) => [10 * (i & 1), 20 * ((i >> 1) & 1), 30 * (i >> 2)]);
const FACES = "023 031 457 476 015 054 267 273 046 062 137 175".split(" ").map((it) => [...it].map(Number));
export const BOX_TRIANGLES = FACES.map((face) => face.map((it) => CORNERS[it] as number[]));

export const BOX_GEOMETRY = {
  dimensions: { width: 10, depth: 20, height: 30 },
  volume: 6_000,
  surface: 2_200,
  isWatertight: true,
  triangles: 12,
};

type Triangles = readonly (readonly (readonly (number | string)[])[])[];

export function binaryStl(triangles: Triangles, header = ""): Buffer {
  const bytes = Buffer.alloc(84 + 50 * triangles.length);
  bytes.write(header);
  bytes.writeUInt32LE(triangles.length, 80);
  for (const [i, triangle] of triangles.entries())
    for (const [j, value] of triangle.flat().entries())
      bytes.writeFloatLE(Number(value), 96 + 50 * i + 4 * j);
  return bytes;
}

export function asciiStl(triangles: Triangles): string {
  const facets = triangles.map((it) => {
    const vertices = it.map((point) => `vertex ${point.join(" ")}\n`).join("");
    return `facet normal 0 0 0\nouter loop\n${vertices}endloop\nendfacet\n`;
  });
  return `solid box\n${facets.join("")}endsolid box\n`;
}

const SCHEMAS = "http://schemas.microsoft.com/3dmanufacturing";

export const BOX_OBJECT = `<object id="1"><mesh>
<vertices>${CORNERS.map(([x, y, z]) => `<vertex x="${x}" y="${y}" z="${z}"/>`).join("")}</vertices>
<triangles>${FACES.map(([a, b, c]) => `<triangle v1="${a}" v2="${b}" v3="${c}"/>`).join("")}</triangles>
</mesh></object>`;

export function modelXml(resources = BOX_OBJECT, build = '<item objectid="1"/>', attributes = ""): string {
  const namespaces = `xmlns="${SCHEMAS}/core/2015/02" xmlns:p="${SCHEMAS}/production/2015/06"`;
  return `<model ${namespaces} ${attributes}><resources>${resources}</resources><build>${build}</build></model>`;
}

export function threeMf(model: string, ...others: readonly ZipEntry[]): Buffer {
  const relationship = `<Relationship Id="r" Target="/3D/model.model" Type="${SCHEMAS}/2013/01/3dmodel"/>`;
  return zip([
    { name: "[Content_Types].xml", content: "<Types/>" },
    { name: "_rels/.rels", content: `<Relationships>${relationship}</Relationships>` },
    { name: "3D/model.model", content: model },
    ...others,
  ]);
}
