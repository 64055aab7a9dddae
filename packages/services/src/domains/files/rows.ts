import { fileCustody, fileOwner, fileRequests, files, versionOfFile } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";

export const FILE_ROWS: readonly RowRule[] = [
  rowRule("file", files, (file, { state, id, text }) => {
    const version = versionOfFile(state, file);
    const custody = file.isDirect ? undefined : state.get(fileCustody, id);
    const custodians = custody?.shares
      .map((it) => accountText(it.custodian))
      .sort()
      .join(" ");
    const rows = custody === undefined ? [] : [{ file: text, threshold: custody.threshold, custodians }];
    return {
      version,
      parties: { owner: fileOwner(state, file) },
      listing: { readers: { registrant: undefined } },
      details: { file_custody: rows },
    };
  }),
  rowRule("freq", fileRequests, ({ hold, status, file }, { state }) => {
    const awaited = status === "WAITING" ? state.get(files, file) : undefined;
    const version = awaited?.attachedTo?.kind === "version" ? awaited.attachedTo.id : undefined;
    return { version, parties: { owner: awaited && fileOwner(state, awaited) }, held: { accessFee: hold } };
  }),
];
