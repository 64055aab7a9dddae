/** A depth buffer that is filled with flat-shaded triangles. */
import type { Point } from "./mesh.ts";

export const EMPTY_DEPTH = Number.NEGATIVE_INFINITY;

export class Raster {
  readonly width: number;
  readonly height: number;
  /** Larger values are nearer to the camera. */
  readonly depths: Float32Array;
  readonly shades: Float32Array;

  constructor(width: number, height: number) {
    this.width = width;
    this.height = height;
    this.depths = new Float32Array(width * height).fill(EMPTY_DEPTH);
    this.shades = new Float32Array(width * height);
  }

  /** Fills the pixels whose centres the triangle covers, one row at a time. Returns the work done, in pixels. */
  fill(a: Point, b: Point, c: Point, shade: number): number {
    // Sort the corners by y.
    if (a[1] > b[1]) return this.fill(b, a, c, shade);
    if (b[1] > c[1]) return this.fill(a, c, b, shade);

    const { width, depths, shades } = this;
    const bottom = Math.min(this.height, Math.ceil(c[1] - 0.5));
    let work = 0;
    for (let y = Math.max(0, Math.ceil(a[1] - 0.5)); y < bottom; y++) {
      // The row crosses the long edge from a to c, and one of the two short edges.
      const from = y + 0.5 < b[1] ? a : b;
      const to = from === a ? b : c;
      const long = (y + 0.5 - a[1]) / (c[1] - a[1]);
      const short = (y + 0.5 - from[1]) / (to[1] - from[1]);
      const x1 = a[0] + long * (c[0] - a[0]);
      const z1 = a[2] + long * (c[2] - a[2]);
      const x2 = from[0] + short * (to[0] - from[0]);
      const slope = (from[2] + short * (to[2] - from[2]) - z1) / (x2 - x1);

      const end = Math.min(width, Math.ceil(Math.max(x1, x2) - 0.5));
      work++;
      for (let x = Math.max(0, Math.ceil(Math.min(x1, x2) - 0.5)); x < end; x++) {
        work++;
        const z = z1 + (x + 0.5 - x1) * slope;
        if (z <= (depths[y * width + x] ?? EMPTY_DEPTH)) continue;
        depths[y * width + x] = z;
        shades[y * width + x] = shade;
      }
    }
    return work;
  }
}

/** A box blur along the rows. The result is transposed, so a second call blurs the columns and restores it. */
function blurRows(values: Float32Array, width: number, radius: number): Float32Array {
  const height = values.length / width;
  const blurred = new Float32Array(values.length);
  for (let y = 0; y < height; y++) {
    let sum = 0;
    for (let x = -radius; x < width; x++) {
      if (x + radius < width) sum += values[y * width + x + radius] ?? 0;
      if (x > radius) sum -= values[y * width + x - radius - 1] ?? 0;
      if (x >= 0) blurred[x * height + y] = sum / (2 * radius + 1);
    }
  }
  return blurred;
}

export function blur(values: Float32Array, width: number, radius: number): Float32Array {
  return blurRows(blurRows(values, width, radius), values.length / width, radius);
}
