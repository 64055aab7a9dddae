import { InputError } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { designTitle, type PassportSource, type Product } from "@touchmark/client/light";
import { Rotate3d } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLoad } from "../network/use-load.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Loaded } from "../ui/states.tsx";

/** The viewer holds the whole file in memory, which is scarce on a phone. */
const MODEL_BYTES_MAX = 32 * 2 ** 20;
const FORMATS = ["stl", "3mf"];

interface ModelProps {
  readonly product: Product;
  readonly source: PassportSource;
}

/** For an open design. The viewer and the file are downloaded only on request. */
export function ModelButton(props: ModelProps) {
  const [isOpen, setOpen] = useState(false);
  const { design } = props.product;
  if (design.model === undefined || !FORMATS.includes(design.metadata?.file.format ?? "")) return null;
  return (
    <div>
      <Button icon={Rotate3d} onClick={() => setOpen(true)}>
        View in 3D
      </Button>
      {isOpen && (
        <Dialog title={designTitle(design)} onClose={() => setOpen(false)}>
          <Model {...props} />
          <div class="dialog-actions">
            <Button onClick={() => setOpen(false)}>Close</Button>
          </div>
        </Dialog>
      )}
    </div>
  );
}

function Model({ product: { design }, source }: ModelProps) {
  const load = useLoad(async () => {
    const [bytes, { ModelViewer }] = await Promise.all([
      design.model && source.file(design.model, MODEL_BYTES_MAX),
      import("../viewer/model-viewer.tsx"),
    ]);
    if (bytes === undefined) {
      throw new InputError("the design file is not available, or too large to show", "");
    }
    const name = `model.${design.metadata?.file.format}`;
    return (
      <ModelViewer name={name} source={bytesSource(bytes)} label={`3D model of ${designTitle(design)}`} />
    );
  }, [design, source]);
  return <Loaded load={load}>{(viewer) => viewer}</Loaded>;
}
