import { Rotate3d } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import "./designs.css";

interface GalleryProps {
  /** Each function renders one image with the given alternative text. */
  readonly images: readonly ((alt: string) => ComponentChildren)[];
  /** The 3D view, which is rendered only once it is chosen. */
  readonly model: ComponentChildren;
  /** Names the design in the images' alternative texts. */
  readonly title: string;
}

/** One large view, and a button for each image and for the 3D view. */
export function Gallery({ images, model, title }: GalleryProps) {
  const [chosen, choose] = useState<number | "model">(0);
  const shown = chosen === "model" && model ? chosen : Math.min(Number(chosen) || 0, images.length - 1);
  const image = shown === "model" ? undefined : images[shown];
  return (
    <div class="stack-tight">
      <div key={shown}>{image?.(`Picture of ${title}`) ?? model}</div>
      {images.length + (model ? 1 : 0) > 1 && (
        <div class="row">
          {images.map((render, at) => (
            <button
              type="button"
              class="gallery-tile"
              aria-label={`Picture ${at + 1}`}
              aria-pressed={shown === at}
              onClick={() => choose(at)}
            >
              {render("")}
            </button>
          ))}
          {model && (
            <button
              type="button"
              class="gallery-tile"
              aria-pressed={shown === "model"}
              onClick={() => choose("model")}
            >
              <Rotate3d size={20} />
              3D view
            </button>
          )}
        </div>
      )}
    </div>
  );
}
