import type { FileInput } from "@touchmark/client";
import { sampleFile } from "../actors.ts";

const SIDES = 24;
const OUTER_RADIUS_MM = 9;
const BORE_RADIUS_MM = 5;

/** An ASCII STL file of a hinge's knuckle: a tube with a bore of 10 mm. The name makes the file's digest unique. */
export function hingeModel(name: string, heightMm: number): FileInput {
  // The tube's cross-section, in the order that makes every facet point outwards.
  const profile = [
    [OUTER_RADIUS_MM, 0],
    [OUTER_RADIUS_MM, heightMm],
    [BORE_RADIUS_MM, heightMm],
    [BORE_RADIUS_MM, 0],
  ];
  const vertex = (side: number, corner: number) => {
    const [radius = 0, z = 0] = profile[corner % profile.length] ?? [];
    const angle = (2 * Math.PI * (side % SIDES)) / SIDES;
    return `vertex ${(radius * Math.cos(angle)).toFixed(4)} ${(radius * Math.sin(angle)).toFixed(4)} ${z}\n`;
  };
  const facet = (...vertices: readonly string[]) =>
    `facet normal 0 0 0\nouter loop\n${vertices.join("")}endloop\nendfacet\n`;
  const facets = Array.from({ length: SIDES }, (_, side) =>
    [...profile.keys()].flatMap((corner) => [
      facet(vertex(side, corner), vertex(side + 1, corner), vertex(side + 1, corner + 1)),
      facet(vertex(side, corner), vertex(side + 1, corner + 1), vertex(side, corner + 1)),
    ]),
  );
  return sampleFile("hinge.stl", `solid ${name}\n${facets.flat().join("")}endsolid ${name}\n`);
}
