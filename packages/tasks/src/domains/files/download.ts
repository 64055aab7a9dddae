import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { type FetchFileInput, fetchFile } from "../../shared/files/fetch-file.ts";
import { requireMayDisclose } from "../../shared/files/file-access.ts";
import { fileFields } from "./file-field.ts";

export const downloadFile = task({
  name: "file.download",
  operations: ["file.request"],
  audience: ["verified"],
  title: "Download a file",
  summary: "Download, decrypt and verify a file",
  details:
    "Name the file by its id, a design's title, the id of a part, design, kit or order, or the digest of a file of your own. You confirm first if there is an access fee, or if you need to take a licence. Repeat an interrupted request to resume the download.",
  examples: ['"Wheel hub" --out copy.stl --as mia', '"Wheel hub" --kit --as mia'],
  input: {
    ...fileFields({ isLicensed: true }),
    // A retry with another destination must resume the request, whose fee may have been paid.
    destination: field.provided<Omit<FetchFileInput, "file">>("Destination", () => undefined),
  },
  async execute(client, { file, destination }, run) {
    await requireMayDisclose(client, file);
    return await fetchFile(client, { ...destination, file }, run);
  },
  report: "Downloaded the file. It matches the digest on the ledger.",
});
