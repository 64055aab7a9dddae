import { formatOf, type Geometry, type LengthUnit, MODEL_BYTES_MAX } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import licenceUrl from "occt-import-js/dist/license.occt.txt?url";
import { useLayoutEffect, useState } from "preact/hooks";
import { readModelInWorker, useModel } from "../models/examine-model.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { fileInputOf } from "../records/file-input.ts";
import { Button } from "../ui/button.tsx";
import { DropZone } from "../ui/forms/drop-zone.tsx";
import { ErrorNotice, Spinner } from "../ui/states.tsx";
import { SizeFields, useModelSize } from "./model-size.tsx";
import { ModelViewer } from "./model-viewer.tsx";

export interface UploadedPart {
  readonly file: File;
  readonly unit: LengthUnit;
  /** In millimetres. */
  readonly measurements: Geometry;
}

interface ModelUploadProps {
  readonly initial?: Pick<UploadedPart, "file" | "unit"> | undefined;
  /** Receives undefined while there is no measured part. */
  readonly onChange: (part: UploadedPart | undefined) => void;
}

/** Measures and shows a part in this browser. No request carries the file. */
export function ModelUpload({ initial, onChange }: ModelUploadProps) {
  const [file, setFile] = useState(initial?.file);
  const input = file && fileInputOf(file);
  const load = useModel(input, { mustMeasure: true });
  const size = useModelSize(
    valueOfLoad(load)?.model.measurements,
    file === initial?.file ? initial?.unit : undefined,
  );

  useLayoutEffect(() => {
    onChange(file && size?.geometry && { file, unit: size.unit, measurements: size.geometry });
  }, [file, size]);

  return (
    <div class="stack">
      <DropZone
        label="Model file"
        compact={file !== undefined}
        title={file?.name ?? "Drop your 3D model here, or choose a file"}
        hint={
          file
            ? `${formatSize(file.size)}. Drop or choose another file to replace it.`
            : `STL, 3MF or STEP, up to ${formatSize(MODEL_BYTES_MAX)}. It stays on this device until you order.`
        }
        onFiles={([first]) => setFile(first)}
      />
      {file && load.status === "loading" && (
        <div class="row">
          <p class="row muted" role="status" aria-busy="true">
            <Spinner /> Measuring your part
          </p>
          <Button small onClick={() => setFile(undefined)}>
            Cancel
          </Button>
        </div>
      )}
      {load.status === "failed" && <ErrorNotice error={load.error} />}
      {input && size && (
        <>
          <SizeFields {...size} />
          <ModelViewer {...input} read={readModelInWorker} label="3D view of your part" />
          {["step", "stp"].includes(formatOf(input.name)) && (
            <p class="muted small">
              Read with Open CASCADE Technology (
              <a href={licenceUrl} target="_blank" rel="noreferrer">
                licence
              </a>
              ).
            </p>
          )}
        </>
      )}
    </div>
  );
}
