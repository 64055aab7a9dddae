/** Reads ASCII and binary STL as a stream. STL states no unit. */
import { concatBytes } from "@touchmark/core";
import { chunksOf } from "../../http/stream-chunks.ts";
import type { FileSource } from "../file-source.ts";
import { type MeasuredModel, Measurer } from "./geometry.ts";
import type { Point } from "./mesh.ts";
import { decimalOf, ModelDefect, quote } from "./model-defect.ts";
import { readRange } from "./read-range.ts";

const COUNT_OFFSET = 80;
const HEADER_BYTES = 84;
const TRIANGLE_BYTES = 50;
const POINT_BYTES = 12;
const LINE_LENGTH_MAX = 4_096;

export async function readStl(source: FileSource): Promise<MeasuredModel> {
  const head = await readRange(source, 0, HEADER_BYTES);
  const count =
    head.length < HEADER_BYTES ? 0 : new DataView(head.buffer, head.byteOffset).getUint32(COUNT_OFFSET, true);
  const binarySize = HEADER_BYTES + count * TRIANGLE_BYTES;
  const mesh = new StlMesh();
  // Many binary files also begin with "solid". Their triangle count has a zero byte, and text has none.
  const isText = /^\s*solid/i.test(new TextDecoder().decode(head)) && !head.includes(0);

  if (source.size === binarySize) {
    await readBinary(source, mesh);
  } else if (isText) {
    await readAscii(source, mesh);
  } else if (source.size < HEADER_BYTES) {
    throw new ModelDefect(`${source.size} bytes are too few for an STL file`);
  } else {
    const defect = source.size < binarySize ? "is truncated" : "has extra data";
    throw new ModelDefect(
      `the file ${defect} or is not STL: its header declares ${count} triangles, which need ${binarySize} bytes, but it has ${source.size}`,
    );
  }

  if (mesh.triangles === 0) throw new ModelDefect("the file has no triangles");
  mesh.endBody();
  return mesh.finish(undefined);
}

class StlMesh extends Measurer {
  override add(a: Point, b: Point, c: Point): void {
    for (const [x, y, z] of [a, b, c]) {
      if (!Number.isFinite(x + y + z)) {
        throw new ModelDefect(`triangle ${this.triangles + 1} has a coordinate that is not a finite number`);
      }
    }
    super.add(a, b, c);
  }
}

async function readBinary(source: FileSource, mesh: StlMesh): Promise<void> {
  let rest: Uint8Array = new Uint8Array();
  for await (const chunk of chunksOf(source.stream(HEADER_BYTES))) {
    const bytes = concatBytes(rest, chunk);
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    const pointAt = (offset: number): Point => [
      view.getFloat32(offset, true),
      view.getFloat32(offset + 4, true),
      view.getFloat32(offset + 8, true),
    ];
    let at = 0;
    // Each triangle begins with its normal. Exporters often leave normals zero or NaN, and slicers ignore them.
    for (; at + TRIANGLE_BYTES <= bytes.length; at += TRIANGLE_BYTES) {
      mesh.add(pointAt(at + POINT_BYTES), pointAt(at + 2 * POINT_BYTES), pointAt(at + 3 * POINT_BYTES));
    }
    rest = bytes.subarray(at);
  }
}

async function readAscii(source: FileSource, mesh: StlMesh): Promise<void> {
  const decoder = new TextDecoder();
  const parser = new AsciiParser(mesh);
  let rest = "";
  for await (const chunk of chunksOf(source.stream(0))) {
    // A carriage return at the end of a chunk may be the first half of a line ending.
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop() ?? "";
    for (const line of lines) parser.readLine(line);
    if (rest.length > LINE_LENGTH_MAX) parser.readLine(rest);
  }
  parser.finish(rest);
}

/** The first word of each line of a facet. */
const FACET_LINES = ["facet", "outer", "vertex", "vertex", "vertex", "endloop", "endfacet"] as const;

class AsciiParser {
  private readonly mesh: StlMesh;
  private lineNumber = 0;
  private isInSolid = false;
  /** The index in `FACET_LINES` of the next line. */
  private position = 0;
  private points: Point[] = [];

  constructor(mesh: StlMesh) {
    this.mesh = mesh;
  }

  readLine(line: string): void {
    this.lineNumber++;
    if (line.length > LINE_LENGTH_MAX) this.fail(`the line has more than ${LINE_LENGTH_MAX} characters`);
    const [keyword = "", ...values] = line.trim().toLowerCase().split(/\s+/);
    if (keyword === "") return;
    const expected = this.isInSolid ? FACET_LINES[this.position] : "solid";
    if (this.position === 0 && keyword.startsWith(this.isInSolid ? "endsolid" : "solid")) {
      this.isInSolid = !this.isInSolid;
      return;
    }
    if (keyword !== expected) this.fail(`expected "${expected}" but found ${quote(line.trim())}`);
    if (keyword === "vertex") this.readVertex(values);
    this.position = (this.position + 1) % FACET_LINES.length;
  }

  finish(lastLine: string): void {
    if (!this.isInSolid || /^\s*endsolid/i.test(lastLine)) this.readLine(lastLine);
    if (this.isInSolid) throw new ModelDefect('the file is truncated: it ends before "endsolid"');
  }

  private readVertex(values: readonly string[]): void {
    const [x, y, z, extra] = values.map(decimalOf);
    if (
      x === undefined ||
      y === undefined ||
      z === undefined ||
      extra !== undefined ||
      !Number.isFinite(x + y + z)
    ) {
      this.fail(`a vertex needs three finite numbers, but has ${quote(values.join(" "))}`);
    }
    const [a, b] = this.points;
    if (a === undefined || b === undefined) this.points.push([x, y, z]);
    else {
      this.mesh.add(a, b, [x, y, z]);
      this.points = [];
    }
  }

  private fail(defect: string): never {
    throw new ModelDefect(`line ${this.lineNumber}: ${defect}`);
  }
}
