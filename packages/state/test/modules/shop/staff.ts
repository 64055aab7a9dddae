import { must } from "@touchmark/core";
import type { StaffDomain } from "../../staff/domain.ts";
import { type Scene, scenesOfStory } from "../../staff/scenes.ts";
import { sendAsClerk } from "../../staff/signers.ts";
import { idIn } from "../certification/world.ts";

function ownUpload(): Scene {
  const uploads = scenesOfStory("rate-card.story").filter((it) => it.ops[0]?.kind === "file.register");
  const { ledger, company, ops } = must(uploads.at(-1), "the upload");
  const upload = sendAsClerk(ledger, company, must(ops[0], "the upload"));

  const file = idIn(upload, "file.registered", "file", "file");
  return { ledger, company, ops: [{ kind: "design.registerPart", file, currency: "EUR" }] };
}

export const shopStaff: StaffDomain = {
  scenes: () => [["the clerk's own upload becomes a part", ownUpload()]],
};
