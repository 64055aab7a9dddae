import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadModules } from "@touchmark/client/native";
import { onTestFinished } from "vitest";

/** A module with one operation, which emits an event unless `count` is zero. */
export const NOTES_MODULE = `import * as tm from "@touchmark/state/module";
const manifest = {
  name: "notes",
  keyspaces: [],
  commands: { note: "Post notes" },
  refusals: { NOTE_EMPTY: [30000, "Note is empty", "Pass a positive count."] },
};
const { NOTE_EMPTY } = tm.codesOf(manifest);
const fields = { count: tm.integer(0, 9) };
const posted = tm.event("note.posted", 30000, fields, "members");
const post = tm.operation({
  name: "note.post", number: 30000, fields, who: "Anyone", description: "Post a note.",
  rights: { staff: [], session: "scoped", essential: false },
  codes: [NOTE_EMPTY], events: [posted],
  run(ctx, { count }) {
    tm.check(count > 0, NOTE_EMPTY);
    ctx.emit(posted, { count });
  },
});
export default tm.customModule({ manifest, operations: [post] });
`;

/** Writes a package and returns its directory. The end of the test removes it and unloads all modules. */
export function writeModulePackage(code = NOTES_MODULE, name = "notes", version = "1.0.0"): string {
  const parent = mkdtempSync(join(tmpdir(), "touchmark-module-"));
  onTestFinished(() => {
    rmSync(parent, { recursive: true, force: true });
    loadModules([]);
  });
  const directory = join(parent, "package");
  mkdirSync(directory);
  writeFileSync(join(directory, "package.json"), JSON.stringify({ name, version, main: "./index.js" }));
  writeFileSync(join(directory, "index.js"), code);
  return directory;
}
