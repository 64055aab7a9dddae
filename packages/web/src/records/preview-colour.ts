import { type Colour, hasThumbnailSize, recolourThumbnail } from "@touchmark/client/files";
import { createContext } from "preact";

/** The name of the colour in which the pictures and 3D views below show a part. */
export const PreviewColour = createContext("");

/** No material is as dark or as bright as a screen, and shading needs some range on both sides. */
const DARKEST = 62;
const BRIGHTEST = 232;

/** Makers name colours freely, so "Galaxy black" is black. Undefined if no word is a CSS colour. */
export function colourNamed(name: string): Colour | undefined {
  const words = name.split(/[\s-]+/);
  const known = [words.join(""), ...words.toReversed()].find((it) => CSS.supports("color", it));
  const context = known && new OffscreenCanvas(1, 1).getContext("2d");
  if (!context) return undefined;
  context.fillStyle = known;
  context.fillRect(0, 0, 1, 1);
  const [red = 0, green = 0, blue = 0, alpha] = context.getImageData(0, 0, 1, 1).data;
  const soften = (value: number) => Math.round(DARKEST + ((BRIGHTEST - DARKEST) * value) / 255);
  return alpha === 0 ? undefined : [soften(red), soften(green), soften(blue)];
}

/** A photograph stays as it is. */
export async function inColour(picture: Blob, name: string): Promise<Blob> {
  const colour = colourNamed(name);
  if (colour === undefined) return picture;
  const bitmap = await createImageBitmap(picture);
  const context =
    hasThumbnailSize(bitmap) && new OffscreenCanvas(bitmap.width, bitmap.height).getContext("2d");
  if (!context) return picture;
  context.drawImage(bitmap, 0, 0);
  const image = context.getImageData(0, 0, bitmap.width, bitmap.height);
  recolourThumbnail(image.data, colour);
  context.putImageData(image, 0, 0);
  return await context.canvas.convertToBlob();
}
