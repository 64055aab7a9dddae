/** The shapes of the demo's designs, in millimetres. Some consist of several solids, which a slicer merges. */
import {
  bytesSource,
  type FileInput,
  type Point,
  renderThumbnail,
  type ThumbnailOptions,
} from "@touchmark/client/files";
import {
  drilledSquare,
  FULL_TURN,
  loft,
  meshOf,
  moved,
  type ProfilePoint,
  polar,
  revolve,
  type Solid,
  steps,
  stlOf,
  tube,
} from "./solids.ts";

/** The height of a gear's tooth at equal angles, from its root (0) to its tip (1). */
const TOOTH = [0, 0, 0.55, 0.85, 1, 1, 0.85, 0.55, 0, 0];
const TEETH = 24;

/** A design's STL file, and a picture for each view. */
export async function modelFiles(
  name: string,
  solid: Solid,
  views: readonly ThumbnailOptions[],
  comment = name,
) {
  const mesh = meshOf(solid);
  const images: FileInput[] = [];
  for (const view of views) {
    images.push({ name: `${name}.png`, source: bytesSource(await renderThumbnail(mesh, view)) });
  }
  return { file: { name: `${name}.stl`, source: bytesSource(stlOf(mesh, comment)) }, images };
}

function toothRadius(side: number): number {
  return 21.5 + 4.5 * (TOOTH[side % TOOTH.length] ?? 0);
}

export function spurGear(): Solid {
  return revolve(TEETH * TOOTH.length, (_, side) => [
    [4, 0],
    [toothRadius(side), 0],
    [toothRadius(side), 8],
    [18, 8],
    [17, 4.5],
    [9, 4.5],
    [8, 5.5],
    [8, 13.2],
    [7.2, 14],
    [4, 14],
  ]);
}

export function herringboneGear(): Solid {
  return revolve(TEETH * TOOTH.length, (_, side) => [
    [4, 0],
    ...steps(4, (t): ProfilePoint => [toothRadius(side), 18 * t, 0.22 * (1 - Math.abs(2 * t - 1))]),
    [18, 18],
    [17, 15],
    [9, 15],
    [8, 16],
    [8, 21],
    [4, 21],
  ]);
}

export function controlKnob(): Solid {
  const body = revolve(144, (angle) => {
    const flute = 1.3 * Math.abs(Math.sin(6 * angle));
    return [
      [0, 14],
      [3.175, 14],
      [3.175, 0],
      [20, 0],
      [20, 1.6],
      [16.5, 4],
      [16 - flute, 4],
      [14.6 - flute, 18],
      [12.4, 19.6],
      [10.6, 19.6],
      [10, 18.6],
      [0, 18.6],
    ];
  });
  const pointer = (y: number): Point[] => [
    [-0.9, y, 18.6],
    [0.9, y, 18.6],
    [0.6, y, 19.8],
    [-0.6, y, 19.8],
  ];
  return [...body, ...loft([pointer(-10), pointer(-2)])];
}

export function twistedVase(): Solid {
  const radiusAt = (t: number) => 33 + 13 * Math.sin(5.2 * t + 0.1) - 2 * t;
  return revolve(72, (_, side) => {
    const rib = 1 + 0.055 * (Math.abs((side % 4) - 2) - 1);
    return [
      [0, 0],
      ...steps(36, (t): ProfilePoint => [radiusAt(t) * rib, 140 * t, 1.5 * t]),
      ...steps(12, (t): ProfilePoint => [radiusAt(1 - t) * rib - 2.4, 140 - 137 * t, 1.5 * (1 - t)]),
      [0, 3],
    ];
  });
}

export function facetedPlanter(): Solid {
  const half = -FULL_TURN / 18;
  return revolve(9, () => [
    [4, 0],
    [34, 0],
    [48, 24, half],
    [51, 50, 2 * half],
    [43, 74, 3 * half],
    [39.5, 74, 3 * half],
    [47.5, 50, 2 * half],
    [44.5, 25, half],
    [32, 4],
    [4, 4],
  ]);
}

export function pumpImpeller(): Solid {
  const hub = revolve(96, () => [
    [4, 0],
    [40, 0],
    [40, 2.5],
    ...steps(10, (t): ProfilePoint => [7 + 19 * (1 - t) ** 2.4, 2.5 + 21.5 * t]),
    [4, 24],
  ]);
  const blade = (start: number) =>
    loft(
      steps(20, (t) => {
        const radius = 8 + 31.5 * t;
        const angle = start + 1.25 * t;
        const height = 9 + 13 * (1 - t) ** 1.5;
        const next = angle + 2.6 / radius;
        return [
          polar(radius, angle, 2),
          polar(radius, next, 2),
          polar(radius, next, height),
          polar(radius, angle, height),
        ];
      }),
    );
  return [...hub, ...Array.from({ length: 7 }, (_, at) => blade((FULL_TURN * at) / 7)).flat()];
}

export function cornerBracket(): Solid {
  const cells = [-10, 10].flatMap((x) => [15, 35].map((y) => ({ x, y })));
  const plate = cells.flatMap((it) =>
    moved(drilledSquare(20, 5, 2.5), ([x, y, z]) => [x + it.x, y - it.y, z]),
  );
  const upright = moved(plate, ([x, y, z]) => [-x, -z, -y]);
  const corner = (x: number): Point[] => [
    [x, 0, 0],
    [x, -5, 0],
    [x, -5, 5],
    [x, 0, 5],
  ];
  const gusset = (x: number): Point[] => [
    [x, -5, 5],
    [x, -42, 5],
    [x, -5, 42],
  ];
  return [...plate, ...upright, ...loft([corner(-20), corner(20)]), ...loft([gusset(-2), gusset(2)])];
}

export function hoseAdapter(): Solid {
  const barbs = (radius: number, from: number, direction: number) =>
    [0, 1, 2].flatMap((at): ProfilePoint[] => [
      [radius, from + direction * 7 * at],
      [radius + 1.3, from + direction * 7 * at],
    ]);
  const upright = revolve(72, (angle) => {
    const nut = 13 / Math.cos((angle % (FULL_TURN / 6)) - FULL_TURN / 12);
    return [
      [7, 0],
      [9, 0],
      ...barbs(9, 21, -1).toReversed(),
      [9, 26],
      [12.5, 26],
      [nut, 27],
      [nut, 35],
      [12.5, 36],
      [6, 36],
      ...barbs(6, 41, 1),
      [6, 62],
      [4.4, 62],
      [4.4, 36],
      [7, 26],
    ];
  });
  return moved(upright, ([x, y, z]) => [z - 31, x, y + 13]);
}

/** Two leaves with `knuckles` knuckles between them. The bore for the pin is 10 mm. */
export function hinge(knuckles: number): Solid {
  const pitch = 20;
  return Array.from({ length: knuckles }, (_, at) => {
    const y = at * pitch;
    const side = at % 2 === 0 ? 1 : -1;
    const knuckle = moved(tube(8, 5, pitch - 0.8), (it) => [it[0], y + it[2] + 0.4, 8 - it[1]]);
    const leaves = [-19, 19].flatMap((x) =>
      moved(drilledSquare(pitch, 4, 2.2), (it) => [it[0] + x, it[1] + y + pitch / 2, it[2]]),
    );
    const web = (along: number): Point[] => [
      [0, along, 0],
      [9 * side, along, 0],
      [9 * side, along, 4],
      [4 * side, along, 4],
    ];
    return [...knuckle, ...leaves, ...loft([web(y + 0.5), web(y + pitch - 0.5)])];
  }).flat();
}
