/** Recognises disclosures. The passport page loads the rest of this directory only if it meets one. */
import { type Id, idFromText, isRejection } from "@touchmark/core";

export const DISCLOSURE_PROOF_FORMAT = "touchmark.disclosure/1";

/** Parses the id of a disclosure. Undefined for any other text. @beta */
export function parseDisclosureId(text: string): Id<"dscl"> | undefined {
  const id = idFromText("dscl", text);
  return isRejection(id) ? undefined : id;
}

/** Whether parsed JSON claims to be a disclosure's proof file. @beta */
export function isDisclosureProof(json: unknown): boolean {
  return (
    typeof json === "object" && json !== null && "format" in json && json.format === DISCLOSURE_PROOF_FORMAT
  );
}
