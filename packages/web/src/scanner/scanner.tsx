import { ssccIn } from "@touchmark/tasks/internal/purchasing";
import { Camera } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { ErrorNotice } from "../ui/states.tsx";
import { scanWithCamera } from "./camera.ts";

const PALLET_CODE = {
  label: "Pallet code",
  hint: "Scan the label, or type the 18 digits after (00).",
  inputMode: "numeric",
  isWanted: (code: string) => ssccIn(code) !== undefined,
};

interface ScannerProps {
  readonly input?: {
    readonly label: string;
    readonly hint: string;
    readonly isWanted: (code: string) => boolean;
  };
  readonly keepsText?: boolean;
  readonly onScan: (code: string) => unknown;
}

/** Takes a code from the camera, or from a scanner that types it and presses Enter. Shows what `onScan` throws. */
export function Scanner({ input: { isWanted, ...input } = PALLET_CODE, keepsText, onScan }: ScannerProps) {
  const [text, setText] = useState("");
  const [isCameraOn, setCameraOn] = useState(false);
  const [error, setError] = useState<unknown>();
  const field = useRef<HTMLDivElement>(null);
  const video = useRef<HTMLVideoElement>(null);
  const submit = async (code: string | Promise<string>, signal?: AbortSignal) => {
    // The next scan replaces a selected text.
    if (keepsText && !signal) field.current?.querySelector("input")?.select();
    else setText("");
    setError(undefined);
    try {
      await onScan(await code);
    } catch (thrown) {
      if (signal?.aborted) return;
      setError(thrown);
    }
    setCameraOn(false);
  };
  useEffect(() => {
    const stopped = new AbortController();
    if (video.current) void submit(scanWithCamera(video.current, isWanted, stopped.signal), stopped.signal);
    return () => stopped.abort();
  }, [isCameraOn]);
  // Focusing only when a scanner starts to type keeps a phone's own keyboard closed.
  useEffect(() => {
    const focus = ({ key, target, ctrlKey, metaKey }: KeyboardEvent) => {
      const isElsewhere = target instanceof Element && target.closest("input, textarea, select, dialog");
      if (/^\S$/.test(key) && !ctrlKey && !metaKey && !isElsewhere) {
        field.current?.querySelector("input")?.focus();
      }
    };
    addEventListener("keydown", focus);
    return () => removeEventListener("keydown", focus);
  }, []);
  return (
    <Card>
      <Form onSubmit={() => submit(text)}>
        {isCameraOn && <p role="status">No picture? Allow this site to use the camera, or type the code.</p>}
        {isCameraOn && <video ref={video} muted playsInline width="100%" aria-label="Camera" />}
        <div ref={field}>
          <TextField {...input} required value={text} onChange={setText} />
        </div>
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="row">
          <Button icon={Camera} onClick={() => setCameraOn(!isCameraOn)}>
            {isCameraOn ? "Stop the camera" : "Use the camera"}
          </Button>
          <Button submit>Look up</Button>
        </div>
      </Form>
    </Card>
  );
}
