/** Renders a model's catalogue picture in software, so that it looks the same from every browser and from Node. */
import { InputError } from "../../errors.ts";
import { type Mesh, type Point, TRIANGLE_COORDINATES } from "./mesh.ts";
import { CHANNELS, encodePng } from "./png.ts";
import { blur, EMPTY_DEPTH, Raster } from "./raster.ts";

export type Colour = readonly [red: number, green: number, blue: number];

export interface ThumbnailOptions {
  readonly colour?: Colour | undefined;
  /** Degrees by which the model is turned about its vertical axis. */
  readonly turn?: number | undefined;
}

const WIDTH = 720;
const HEIGHT = 540;
/** Each pixel averages this many samples in each direction, which smooths the edges. */
const SAMPLES = 2;
const FILLED_FRACTION = 0.76;
const DEFAULT_COLOUR: Colour = [74, 134, 232];
const DEFAULT_TURN = -32;
const ELEVATION = (32 * Math.PI) / 180;
/** Unit vectors towards the lights: x points right, y down, and z at the camera. */
const KEY_LIGHT: Point = [-0.45, -0.7, 0.555];
const FILL_LIGHT: Point = [0.8, 0.1, 0.59];
/** The shadow and the occlusion are blurred, so they are computed at this fraction of the resolution. */
const COARSE_SCALE = 0.25;
const COARSE_WIDTH = WIDTH * COARSE_SCALE;
const SHADOW_RADIUS = 3;
const SHADOW_OPACITY = 0.26;
/** The usual shade of the brightest face. */
const HIGHLIGHT_SHADE = 1.12;
const OCCLUSION_RADIUS = 3;
/** A surface is darkest when it lies this many pixels behind its surroundings. */
const OCCLUSION_DEPTH = 110;
const OCCLUSION_MAX = 0.36;
/** Many large overlapping triangles could otherwise take minutes to draw. */
const DRAWN_PIXELS_MAX = 400_000_000;

type Projection = (x: number, y: number, z: number) => Point;

/** Returns a PNG image with a transparent background, which suits light and dark pages. */
export async function renderThumbnail(mesh: Mesh, options: ThumbnailOptions = {}): Promise<Uint8Array> {
  const { project, floor } = frame(mesh, ((options.turn ?? DEFAULT_TURN) * Math.PI) / 180);
  const model = draw(mesh, SAMPLES, project);
  const footprint = draw(mesh, COARSE_SCALE, (x, y) => project(x, y, floor));
  const shadow = blur(blur(coverageOf(footprint), COARSE_WIDTH, SHADOW_RADIUS), COARSE_WIDTH, SHADOW_RADIUS);
  const surroundings = meanDepths(draw(mesh, COARSE_SCALE, project));
  return await encodePng(
    WIDTH,
    HEIGHT,
    compose(model, shadow, surroundings, options.colour ?? DEFAULT_COLOUR),
  );
}

export function hasThumbnailSize({
  width,
  height,
}: {
  readonly width: number;
  readonly height: number;
}): boolean {
  return width === WIDTH && height === HEIGHT;
}

/** Changes the colour of a rendered picture in place, and keeps its shading. It ignores a picture with a background. */
export function recolourThumbnail(pixels: Uint8ClampedArray, colour: Colour): void {
  if (pixels[3] !== 0) return;
  const brightness = (at: number) => (pixels[at] ?? 0) + (pixels[at + 1] ?? 0) + (pixels[at + 2] ?? 0);
  let brightest = 1;
  for (let at = 0; at < pixels.length; at += CHANNELS) {
    if (pixels[at + 3] === 255) brightest = Math.max(brightest, brightness(at));
  }
  for (let at = 0; at < pixels.length; at += CHANNELS) {
    const shade = (HIGHLIGHT_SHADE * brightness(at)) / brightest;
    for (let channel = 0; channel < colour.length; channel++) {
      pixels[at + channel] = tint(colour[channel] ?? 0, shade);
    }
  }
}

/** An orthographic projection into pixels that centres the model, and the height of the model's lowest point. */
function frame(mesh: Mesh, turn: number): { readonly project: Projection; readonly floor: number } {
  const cos = Math.cos(turn);
  const sin = Math.sin(turn);
  const up = Math.cos(ELEVATION);
  const forward = Math.sin(ELEVATION);
  const view: Projection = (x, y, z) => {
    const away = x * sin + y * cos;
    return [x * cos - y * sin, -z * up - away * forward, z * forward - away * up];
  };
  let left = Number.POSITIVE_INFINITY;
  let right = Number.NEGATIVE_INFINITY;
  let top = Number.POSITIVE_INFINITY;
  let bottom = Number.NEGATIVE_INFINITY;
  let floor = Number.POSITIVE_INFINITY;
  for (let at = 0; at < mesh.length; at += 3) {
    const [x, y] = cornerOf(mesh, at, view, 1);
    left = Math.min(left, x);
    right = Math.max(right, x);
    top = Math.min(top, y);
    bottom = Math.max(bottom, y);
    floor = Math.min(floor, mesh[at + 2] ?? 0);
  }
  const scale = FILLED_FRACTION * Math.min(WIDTH / (right - left), HEIGHT / (bottom - top));
  const middleX = (left + right) / 2;
  const middleY = (top + bottom) / 2;
  const someDepth = cornerOf(mesh, 0, view, 1)[2];
  const project: Projection = (x, y, z) => {
    const it = view(x, y, z);
    return [
      WIDTH / 2 + (it[0] - middleX) * scale,
      HEIGHT / 2 + (it[1] - middleY) * scale,
      (it[2] - someDepth) * scale,
    ];
  };
  return { project, floor };
}

function cornerOf(mesh: Mesh, at: number, project: Projection, scale: number): Point {
  const it = project(mesh[at] ?? 0, mesh[at + 1] ?? 0, mesh[at + 2] ?? 0);
  return [it[0] * scale, it[1] * scale, it[2] * scale];
}

function draw(mesh: Mesh, scale: number, project: Projection): Raster {
  const raster = new Raster(WIDTH * scale, HEIGHT * scale);
  let work = 0;
  for (let at = 0; at < mesh.length; at += TRIANGLE_COORDINATES) {
    const a = cornerOf(mesh, at, project, scale);
    const b = cornerOf(mesh, at + 3, project, scale);
    const c = cornerOf(mesh, at + 6, project, scale);
    work += raster.fill(a, b, c, shadeOf(a, b, c));
    if (work > DRAWN_PIXELS_MAX) {
      throw new InputError("the model is too complex for an automatic picture", "Add your own image.");
    }
  }
  return raster;
}

/** The brightness of a triangle, from either side. Above 1 it is a highlight. */
function shadeOf(a: Point, b: Point, c: Point): number {
  const x = (b[1] - a[1]) * (c[2] - a[2]) - (b[2] - a[2]) * (c[1] - a[1]);
  const y = (b[2] - a[2]) * (c[0] - a[0]) - (b[0] - a[0]) * (c[2] - a[2]);
  const z = (b[0] - a[0]) * (c[1] - a[1]) - (b[1] - a[1]) * (c[0] - a[0]);
  const length = (z < 0 ? -1 : 1) * Math.sqrt(x * x + y * y + z * z) || 1;
  const lit = (light: Point) => Math.max(0, (x * light[0] + y * light[1] + z * light[2]) / length);
  return 0.5 + 0.57 * lit(KEY_LIGHT) + 0.16 * lit(FILL_LIGHT) + 0.14 * lit(KEY_LIGHT) ** 12;
}

function coverageOf({ depths }: Raster): Float32Array {
  return depths.map((it) => (it === EMPTY_DEPTH ? 0 : 1));
}

/** The mean depth of the surfaces around each coarse pixel. */
function meanDepths(coarse: Raster): Float32Array {
  const weights = blur(coverageOf(coarse), COARSE_WIDTH, OCCLUSION_RADIUS);
  const covered = coarse.depths.map((it) => (it === EMPTY_DEPTH ? 0 : it / COARSE_SCALE));
  return blur(covered, COARSE_WIDTH, OCCLUSION_RADIUS).map((sum, at) => sum / (weights[at] || 1));
}

/** Interpolates a coarse image at a pixel. */
function sample(coarse: Float32Array, x: number, y: number): number {
  const u = Math.max(0, x * COARSE_SCALE - 0.5);
  const v = Math.max(0, y * COARSE_SCALE - 0.5);
  const at = Math.floor(v) * COARSE_WIDTH + Math.floor(u);
  const across = u - Math.floor(u);
  const upper = (coarse[at] ?? 0) * (1 - across) + (coarse[at + 1] ?? 0) * across;
  const lower =
    (coarse[at + COARSE_WIDTH] ?? 0) * (1 - across) + (coarse[at + COARSE_WIDTH + 1] ?? 0) * across;
  return upper + (lower - upper) * (v - Math.floor(v));
}

function compose(model: Raster, shadow: Float32Array, surroundings: Float32Array, colour: Colour) {
  const pixels = new Uint8ClampedArray(WIDTH * HEIGHT * CHANNELS);
  for (let y = 0; y < HEIGHT; y++) {
    for (let x = 0; x < WIDTH; x++) {
      const at = (y * WIDTH + x) * CHANNELS;
      let hits = 0;
      let shades = 0;
      let nearest = EMPTY_DEPTH;
      for (let row = y * SAMPLES; row < (y + 1) * SAMPLES; row++) {
        for (let column = x * SAMPLES; column < (x + 1) * SAMPLES; column++) {
          const depth = model.depths[row * model.width + column] ?? EMPTY_DEPTH;
          hits += Number(depth !== EMPTY_DEPTH);
          shades += model.shades[row * model.width + column] ?? 0;
          nearest = Math.max(nearest, depth);
        }
      }
      const coverage = hits / (SAMPLES * SAMPLES);
      const alpha = coverage + (1 - coverage) * SHADOW_OPACITY * sample(shadow, x, y);
      pixels[at + 3] = 255 * alpha;
      if (hits === 0) continue;
      const behind = (sample(surroundings, x, y) - nearest / SAMPLES) / OCCLUSION_DEPTH;
      const shade = (shades / hits) * (1 - Math.min(OCCLUSION_MAX, Math.max(0, behind)));
      for (let channel = 0; channel < colour.length; channel++) {
        pixels[at + channel] = (tint(colour[channel] ?? 0, shade) * coverage) / alpha;
      }
    }
  }
  return pixels;
}

/** Darkens a channel towards black, or lightens it towards white. */
function tint(value: number, shade: number): number {
  return shade <= 1 ? value * shade : value + (255 - value) * (shade - 1);
}
