import {
  type FileSource,
  type Mesh,
  type ModelReader,
  readModel,
  requireMeasured,
} from "@touchmark/client/files";
import { ArrowDown, ArrowLeft, ArrowRight, ArrowUp, ZoomIn, ZoomOut } from "lucide-preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { useLoad } from "../network/use-load.ts";
import { colourNamed, PreviewColour } from "../records/preview-colour.ts";
import { Button } from "../ui/button.tsx";
import { Notice } from "../ui/notice.tsx";
import { Loaded, Spinner } from "../ui/states.tsx";
import type { ModelScene, showModel } from "./scene.ts";
import "./model-viewer.css";

interface ModelViewerProps {
  /** The file's name. Its extension selects the reader. */
  readonly name: string;
  /** Compared by identity. The caller has verified the bytes. */
  readonly source: FileSource;
  /** Describes the model for screen readers. */
  readonly label: string;
  /** The default reads STL and 3MF on this thread. */
  readonly read?: ModelReader;
}

const TURN_RADIANS = Math.PI / 8;
const ZOOM_FACTOR = 0.8;
const CONTROLS = [
  { label: "Turn left", icon: ArrowLeft, apply: (it: ModelScene) => it.turn(-TURN_RADIANS, 0) },
  { label: "Turn right", icon: ArrowRight, apply: (it: ModelScene) => it.turn(TURN_RADIANS, 0) },
  { label: "Tilt up", icon: ArrowUp, apply: (it: ModelScene) => it.turn(0, -TURN_RADIANS) },
  { label: "Tilt down", icon: ArrowDown, apply: (it: ModelScene) => it.turn(0, TURN_RADIANS) },
  { label: "Zoom in", icon: ZoomIn, apply: (it: ModelScene) => it.zoom(ZOOM_FACTOR) },
  { label: "Zoom out", icon: ZoomOut, apply: (it: ModelScene) => it.zoom(1 / ZOOM_FACTOR) },
];

/** An interactive view of a model file. It fills the width of its parent, at a ratio of 4:3. */
export function ModelViewer({ name, source, label, read = readModel }: ModelViewerProps) {
  const load = useLoad(async () => {
    const [model, { showModel: show }] = await Promise.all([read({ name, source }), import("./scene.ts")]);
    return { mesh: requireMeasured(name, model).mesh, show };
  }, [name, source]);
  return (
    <div class="model-viewer">
      <Loaded load={load} loading={<LoadingModel />}>
        {({ mesh, show }) =>
          mesh === undefined ? (
            <Notice title="This model is too detailed for the 3D view" />
          ) : (
            <Stage mesh={mesh} show={show} label={label} />
          )
        }
      </Loaded>
    </div>
  );
}

export function LoadingModel() {
  return (
    <p class="row muted" role="status" aria-busy="true">
      <Spinner /> Loading the 3D view
    </p>
  );
}

function Stage({
  mesh,
  show,
  label,
}: {
  readonly mesh: Mesh;
  readonly show: typeof showModel;
  readonly label: string;
}) {
  const stage = useRef<HTMLDivElement>(null);
  const [scene, setScene] = useState<ModelScene | "unsupported">();
  useLayoutEffect(() => {
    try {
      const shown = stage.current === null ? undefined : show(stage.current, mesh);
      setScene(shown);
      return () => shown?.dispose();
    } catch {
      return setScene("unsupported");
    }
  }, [mesh, show]);
  const colour = useContext(PreviewColour);
  useLayoutEffect(() => {
    if (scene !== "unsupported") scene?.paint(colourNamed(colour));
  }, [scene, colour]);
  if (scene === "unsupported") {
    return <Notice title="This browser cannot show 3D models">WebGL is turned off or missing.</Notice>;
  }
  return (
    <>
      <div ref={stage} class="model-stage" role="img" aria-label={label} />
      <div class="model-controls">
        {CONTROLS.map((it) => (
          <Button
            small
            variant="quiet"
            icon={it.icon}
            label={it.label}
            onClick={() => scene && it.apply(scene)}
          />
        ))}
      </div>
    </>
  );
}
