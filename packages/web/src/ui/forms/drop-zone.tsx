import { UploadCloud } from "lucide-preact";
import { useId, useState } from "preact/hooks";
import "./drop-zone.css";

interface DropZoneProps {
  /** The accessible name of the file input. */
  readonly label: string;
  readonly title: string;
  readonly hint: string;
  /** Takes less space, for when a file has been chosen. */
  readonly compact?: boolean;
  readonly onFiles: (files: readonly File[]) => void;
}

/** A target for dropped files. An invisible file input covers it, so clicking and the keyboard work too. */
export function DropZone({ label, title, hint, compact, onFiles }: DropZoneProps) {
  const [isOver, setOver] = useState(false);
  const id = useId();
  const accept = (files: FileList | null | undefined): void => {
    setOver(false);
    if (files && files.length > 0) onFiles([...files]);
  };
  return (
    <div class={["drop-zone", isOver && "is-over", compact && "is-compact"].filter(Boolean).join(" ")}>
      <UploadCloud size={compact ? 20 : 32} />
      <div id={id}>
        <strong>{title}</strong>
        <p class="muted small">{hint}</p>
      </div>
      <input
        type="file"
        aria-label={label}
        aria-describedby={id}
        onChange={({ currentTarget: input }) => {
          accept(input.files);
          // Otherwise choosing the same file again, after saving a correction, would send no event.
          input.value = "";
        }}
        onDragOver={(event) => {
          event.preventDefault();
          setOver(true);
        }}
        onDragLeave={() => setOver(false)}
        onDrop={(event) => {
          event.preventDefault();
          accept(event.dataTransfer?.files);
        }}
      />
    </div>
  );
}
