import { InputError } from "@touchmark/client";
import { must } from "@touchmark/core";
import { workerFactory } from "../network/workers.ts";
import workerUrl from "./barcode-worker.ts?worker&url";

/** Only some browsers have it, and TypeScript does not declare it. */
declare const BarcodeDetector:
  | {
      new (): { detect(image: ImageData): Promise<{ rawValue: string }[]> };
      getSupportedFormats(): Promise<string[]>;
    }
  | undefined;

const FRAME_INTERVAL_MS = 150;
/** The bars of a GS1-128 code are too narrow for a camera's default resolution. */
const CAMERA = { video: { facingMode: "environment", width: { ideal: 1_920 } } };

const startWorker = workerFactory("barcode-worker", workerUrl);
let worker: Worker | undefined;

async function decode(frame: ImageData): Promise<readonly string[]> {
  if (
    typeof BarcodeDetector !== "undefined" &&
    (await BarcodeDetector.getSupportedFormats()).includes("code_128")
  ) {
    return (await new BarcodeDetector().detect(frame)).map((it) => it.rawValue);
  }
  const { promise, resolve, reject } = Promise.withResolvers<readonly string[]>();
  worker ??= startWorker();
  worker.onmessage = ({ data }) => resolve(data);
  worker.onerror = () =>
    reject(new InputError("the barcode reader could not start", "Reload the page, or type the code."));
  worker.postMessage(frame);
  return await promise;
}

async function openCamera(): Promise<MediaStream> {
  // Browsers leave out `mediaDevices` on a page without HTTPS.
  const stream = await navigator.mediaDevices?.getUserMedia(CAMERA).catch(() => undefined);
  if (stream !== undefined) return stream;
  throw new InputError("the camera is not available", "Allow this site to use it, or type the code.");
}

/** Shows the camera in `video` until it sees a wanted code. A label's other barcodes are ignored. */
export async function scanWithCamera(
  video: HTMLVideoElement,
  isWanted: (code: string) => boolean,
  signal: AbortSignal,
): Promise<string> {
  const stream = await openCamera();
  const stop = () => {
    for (const track of stream.getTracks()) track.stop();
  };
  signal.addEventListener("abort", stop);
  try {
    signal.throwIfAborted();
    video.srcObject = stream;
    await video.play();
    for (;;) {
      if (!stream.active) throw new InputError("the camera has stopped", "Try again, or type the code.");
      const { videoWidth: width, videoHeight: height } = video;
      const canvas = must(new OffscreenCanvas(width, height).getContext("2d") ?? undefined, "a canvas");
      canvas.drawImage(video, 0, 0);
      const codes = await decode(canvas.getImageData(0, 0, width, height));
      signal.throwIfAborted();
      const code = codes.find(isWanted);
      if (code !== undefined) return code;
      await new Promise((resolve) => setTimeout(resolve, FRAME_INTERVAL_MS));
    }
  } finally {
    stop();
  }
}
