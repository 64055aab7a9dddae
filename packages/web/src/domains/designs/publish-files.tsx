/** The design file and the pictures of the publishing form. Nothing here contacts the node. */
import { InputError } from "@touchmark/client";
import { blobSource, imageMediaType, METADATA_IMAGES_MAX } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import { useState } from "preact/hooks";
import { isEnabled } from "../../declarations/registry.ts";
import { readModelInWorker, useModel } from "../../models/examine-model.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { BlobImage } from "../../records/designs/design-image.tsx";
import { fileInputOf } from "../../records/file-input.ts";
import { Card } from "../../ui/card.tsx";
import { DropZone } from "../../ui/forms/drop-zone.tsx";
import { Checkbox, FileField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { ErrorNotice, Loaded } from "../../ui/states.tsx";
import { SizeFields, useModelSize } from "../../viewer/model-size.tsx";
import { ModelViewer } from "../../viewer/model-viewer.tsx";
import { Gallery } from "./gallery.tsx";

async function checkImages(files: readonly File[]): Promise<readonly Blob[]> {
  // The automatic picture takes one place.
  const max = METADATA_IMAGES_MAX - 1;
  if (files.length > max) {
    throw new InputError(`you chose ${files.length} pictures`, `Choose at most ${max}.`);
  }
  return await Promise.all(
    files.map(async (it) => new Blob([it], { type: await imageMediaType(it.name, blobSource(it)) })),
  );
}

export function usePublishFiles() {
  const [chosen, choose] = useState<File>();
  const [photoFiles, setPhotoFiles] = useState<readonly File[]>([]);
  const [usesPicture, setUsesPicture] = useState(true);
  const file = chosen && fileInputOf(chosen);
  const model = useModel(file, { wantsPicture: true });
  const size = useModelSize(valueOfLoad(model)?.model.measurements);
  const photos = useLoad(() => checkImages(photoFiles), [photoFiles]);
  const picture = usesPicture ? valueOfLoad(model)?.picture : undefined;
  const images = [...(valueOfLoad(photos) ?? []), ...(picture === undefined ? [] : [picture])];
  const isBlocked = model.status !== "done" || photos.status !== "done" || size?.error !== undefined;
  return { file, choose, model, size, photos, setPhotoFiles, usesPicture, setUsesPicture, images, isBlocked };
}

interface FilesProps {
  readonly files: ReturnType<typeof usePublishFiles>;
  readonly onChoose: (file: File) => void;
}

export function FileFields({ files, onChoose }: FilesProps) {
  const { file, model, size, photos, images } = files;
  const pictures = images.map((value) => (alt: string) => <BlobImage blob={value} alt={alt} />);
  return (
    <Card title="Model and pictures">
      <DropZone
        label="Design file"
        compact={file !== undefined}
        title={file?.name ?? "Drop a design file here, or choose one"}
        hint={
          file
            ? `${formatSize(file.source.size)}. Drop or choose another file to replace it.`
            : "STL, 3MF and STEP files get a preview and a price. Other CAD formats work too."
        }
        onFiles={([first]) => first && onChoose(first)}
      />
      {file && (
        <Loaded load={model}>
          {(it) => (
            <>
              <Gallery
                title="your design"
                images={pictures}
                model={
                  it?.model.mesh && (
                    <ModelViewer {...file} read={readModelInWorker} label="3D view of your design" />
                  )
                }
              />
              {size && <SizeFields {...size} />}
              {isEnabled("shop") && it && it.model.measurements === undefined && (
                <Notice title="The shop will show no price for this design">
                  The file cannot be measured: {it.model.reason}.
                </Notice>
              )}
              {it?.picture && (
                <Checkbox
                  label="Publish a picture rendered from the model"
                  hint="Pictures are public, even if the file is encrypted."
                  value={files.usesPicture}
                  onChange={files.setUsesPicture}
                />
              )}
            </>
          )}
        </Loaded>
      )}
      <FileField
        multiple
        label="Your own pictures"
        accept="image/png,image/jpeg,image/webp,image/gif"
        hint="Optional. The first one appears in the catalogue."
        onChange={files.setPhotoFiles}
      />
      {photos.status === "failed" && <ErrorNotice error={photos.error} />}
    </Card>
  );
}
