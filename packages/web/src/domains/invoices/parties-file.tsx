import { DropZone } from "../../ui/forms/drop-zone.tsx";

/** More than the parser accepts, so a file that is cut here is still rejected. */
const FILE_BYTES_MAX = 8_388_608;

export function readPartiesText(file: File): Promise<string> {
  return file.slice(0, FILE_BYTES_MAX).text();
}

interface PartiesFileProps {
  readonly file: File | undefined;
  readonly onChange: (file: File | undefined) => void;
}

export function PartiesFileField({ file, onChange }: PartiesFileProps) {
  return (
    <DropZone
      compact
      label="Parties file"
      title={file?.name ?? "Choose your parties file"}
      hint="It stays in this browser."
      onFiles={([first]) => onChange(first)}
    />
  );
}
