/** The standard PDF fonts have only Western European letters. Other text is drawn as an image, with the host's fonts. */
import { InputError } from "@touchmark/client";
import { must } from "@touchmark/core";

/** In pixels. Text of 10 points then has about 700 dots per inch. */
export const LINE_IMAGE = { em: 96, height: 144, baseline: 108 } as const;

export interface FallbackFont {
  canDraw(text: string): boolean;
  /** In pixels. */
  widthOf(text: string): number;
  /** The opacity of each pixel, row by row. */
  draw(text: string, width: number): ArrayLike<number>;
}

const CHANNELS = 4;

/** For a browser, which shapes and orders every script that its system has a font for. */
export function canvasFont(): FallbackFont {
  const contextOf = (width: number) => {
    const context = must(
      new OffscreenCanvas(width, LINE_IMAGE.height).getContext("2d") ?? undefined,
      "a canvas",
    );
    context.font = `${LINE_IMAGE.em}px Helvetica, Arial, sans-serif`;
    return context;
  };
  const measuring = contextOf(1);
  return {
    canDraw: () => true,
    widthOf: (text) => measuring.measureText(text).width,
    draw(text, width) {
      const context = contextOf(width);
      // These marks give the line the direction of its first letter.
      context.fillText(`\u2068${text}\u2069`, 0, LINE_IMAGE.baseline);
      return context
        .getImageData(0, 0, width, LINE_IMAGE.height)
        .data.filter((_, at) => at % CHANNELS === CHANNELS - 1);
    },
  };
}

/** The scripts that are correct when their letters are simply placed from left to right. */
const UNSHAPED =
  /^[\p{sc=Common}\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\p{sc=Armenian}\p{sc=Georgian}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}]*$/u;
/** The library scales a font by its ascent, which is about this fraction of its size. */
const ASCENT = 0.88;

/** For a host without a canvas. The barcode library includes a TrueType rasteriser. */
export async function trueTypeFont(name: string, bytes: Uint8Array): Promise<FallbackFont> {
  const { FontLib } = (await import("bwip-js/generic")).default;
  const size = LINE_IMAGE.em * ASCENT;
  const glyphsOf = (text: string) =>
    [...text].map((it) => FontLib.getglyph(FontLib.lookup(name), it.codePointAt(0) ?? 0, size, size));
  try {
    FontLib.loadFont(name, bytes);
  } catch (cause) {
    const error = new InputError(`${name} is not a TrueType font`, "Choose a .ttf file.");
    throw Object.assign(error, { cause });
  }
  return {
    canDraw: (text) => UNSHAPED.test(text) && glyphsOf(text).every((it) => it.glyph !== 0),
    widthOf: (text) => glyphsOf(text).reduce((sum, it) => sum + it.advance, 0),
    draw(text, width) {
      const pixels = new Uint8Array(width * LINE_IMAGE.height);
      let start = 0;
      for (const glyph of glyphsOf(text)) {
        for (let at = 0; at < glyph.width * glyph.height; at++) {
          const x = start + glyph.left + (at % glyph.width);
          const target = (LINE_IMAGE.baseline - glyph.top + Math.floor(at / glyph.width)) * width + x;
          if (x >= 0 && x < width) pixels[target] = Math.max(pixels[target] ?? 0, glyph.pixels[at] ?? 0);
        }
        start += glyph.advance;
      }
      return pixels;
    },
  };
}
