/** A design's images, shown only if they match the digests on the ledger. */

import { type Id, idToText } from "@touchmark/core";
import type { Attachment } from "@touchmark/state";
import {
  imagesAmong,
  metadataAmong,
  readImage,
  type TaskClient,
  versionFiles,
} from "@touchmark/tasks/internal";
import { Box } from "lucide-preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { cached, useCached } from "../cache.ts";
import { DesignLink } from "../links.tsx";
import { inColour, PreviewColour } from "../preview-colour.ts";
import "./design-image.css";

/** Each image fills the width of its parent, at a ratio of 4:3. */
interface ImageProps {
  /** Leave it out if the design's title is next to the image. */
  readonly alt?: string;
}

function cachedImage(client: TaskClient, image: Attachment): Promise<Blob | undefined> {
  return cached(client, `image ${idToText("file", image.file)}`, () => readImage(client, image));
}

/** A version's verified metadata and images. */
export function catalogueEntry(client: TaskClient, version: Id<"vers">) {
  return cached(client, `entry ${idToText("vers", version)}`, async () => {
    const files = await versionFiles(client, version);
    const metadata = await metadataAmong(client, files);
    return { metadata, images: imagesAmong(files, metadata) };
  });
}

/** A version's first image, or an icon if it has none that can be verified. */
export function DesignImage({ version, alt = "" }: ImageProps & { readonly version: Id<"vers"> }) {
  const load = useCached(`cover ${idToText("vers", version)}`, async (client) => {
    const [first] = (await catalogueEntry(client, version)).images;
    return first && (await cachedImage(client, first));
  });
  return <BlobImage blob={valueOfLoad(load)} isLoading={load.status === "loading"} alt={alt} />;
}

export function AttachedImage({ image, alt = "" }: ImageProps & { readonly image: Attachment }) {
  const load = useCached(`attached ${idToText("file", image.file)}`, (client) => cachedImage(client, image));
  return <BlobImage blob={valueOfLoad(load)} isLoading={load.status === "loading"} alt={alt} />;
}

/** The caller must have checked that the blob is a raster image, and set its type. */
export function BlobImage({
  blob: original,
  isLoading,
  alt = "",
}: ImageProps & { readonly blob: Blob | undefined; readonly isLoading?: boolean }) {
  const colour = useContext(PreviewColour);
  const coloured = useLoad(
    async () => original && inColour(original, colour).catch(() => original),
    [original, colour],
  );
  const blob = colour === "" ? original : valueOfLoad(coloured);

  const [url, setUrl] = useState<string>();
  const [isBroken, setBroken] = useState(false);
  useEffect(() => {
    const created = blob && URL.createObjectURL(blob);
    setUrl(created);
    setBroken(false);
    return () => created && URL.revokeObjectURL(created);
  }, [blob]);

  const isBusy = isLoading || (original !== undefined && url === undefined);
  const isShown = url !== undefined && !isBroken;
  return (
    <span class="design-image" aria-busy={isBusy}>
      {isShown && <img src={url} alt={alt} onError={() => setBroken(true)} />}
      {!isShown && !isBusy && <Box strokeWidth={1.25} />}
    </span>
  );
}

/** A design's picture and its link. */
export function DesignLine({ version }: { readonly version: Id<"vers"> }) {
  return (
    <div class="goods">
      <DesignImage version={version} />
      <DesignLink version={version} />
    </div>
  );
}
