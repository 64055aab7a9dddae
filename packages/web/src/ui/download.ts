/** Long enough for a browser to start the download. */
const URL_LIFETIME_MS = 60_000;

/** Saves bytes as a file. The type is fixed, so that a browser never renders them in this origin. */
export function download(name: string, ...parts: readonly BlobPart[]): void {
  const url = URL.createObjectURL(new Blob([...parts], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), URL_LIFETIME_MS);
}
