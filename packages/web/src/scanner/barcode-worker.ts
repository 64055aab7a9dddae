/** Decodes camera frames. It is a worker, because the page that holds keys may not compile WebAssembly. */
import { prepareZXingModule, readBarcodes } from "zxing-wasm/reader";
import wasmUrl from "zxing-wasm/reader/zxing_reader.wasm?url";

prepareZXingModule({ overrides: { locateFile: () => wasmUrl } });

addEventListener("message", ({ data }: MessageEvent<ImageData>) => {
  readBarcodes(data, { formats: ["Code128", "DataMatrix", "QRCode"] }).then(
    (found) => postMessage(found.map((it) => it.text)),
    reportError,
  );
});
