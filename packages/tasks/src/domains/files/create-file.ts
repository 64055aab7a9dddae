import { InputError } from "@touchmark/client";
import { formatSize } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { storeFile, WITHOUT_CUSTODIANS } from "../../shared/files/store-file.ts";

export const createFile = task({
  name: "file.create",
  operations: ["file.register"],
  audience: ["verified"],
  title: "Store a file",
  summary: "Encrypt a file and store it on the network",
  details:
    "The file is encrypted on this computer, and its name is not stored. Repeat an interrupted upload to resume it.",
  examples: ["contract.pdf --grant mia --as ada", "manual.pdf --public --as ada"],
  input: {
    file: field.file("File", "The file to store").positional(),
    isPublic: field
      .flag("Public", "Store the file unencrypted, for anyone with access to the network")
      .flag("public"),
    isDirect: WITHOUT_CUSTODIANS,
    readers: field
      .participant("Readers", "A participant that may read the file")
      .list()
      .optional()
      .flag("grant"),
    mediaType: field
      .text("Media type", "For example application/pdf. The default depends on the file's extension")
      .optional()
      .under("Advanced"),
  },
  async execute(client, { file, isPublic, isDirect, readers = [], mediaType = file.mediaType }, run) {
    if (isPublic && readers.length > 0) {
      throw new InputError(
        "a public file needs no grants",
        "Either make the file public, or name its readers.",
      );
    }
    if (isPublic && isDirect) {
      throw new InputError("a public file has no key to keep", "Choose one of the two.");
    }
    return await storeFile(client, { ...file, mediaType, isPublic, isDirect, readers }, run);
  },
  report({
    input: {
      file: { name },
      isPublic,
    },
    result,
  }) {
    const file = idToText("file", result.id);
    return {
      message: `Stored ${name} (${formatSize(result.size)}), ${isPublic ? "unencrypted" : "encrypted"}.`,
      next: [suggest("file.download", file), ...(isPublic ? [] : [suggest("file.grant", file)])],
    };
  },
  output: (out) => ({
    file: out.id("File", "file", (it) => it.result.id),
    digest: out.text("Digest", (it) => bytesToHex(it.result.digest)),
  }),
});
