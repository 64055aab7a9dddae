/** A second build of the release under test, as an operator would get from a changed checkout. */
import { inject } from "vitest";
import type { Host } from "./host.ts";
import { ARCHIVE_DIRECTORY } from "./site.ts";

export const OTHER_DIGEST = "0badc0de".repeat(8);
const DIRECTORY = "/srv/other-build";

/**
 * Writes a copy of the archive whose programs have `OTHER_DIGEST` instead of `digest`, and returns its directory.
 * The rules need not differ: a node knows its build only by this constant, and this build never executes a block.
 */
export async function writeOtherBuild({ root }: Host, digest: string): Promise<string> {
  const NAME = `touchmark-${inject("release").version}`;
  // grep fails the script if the archive does not have the digest.
  await root.with({ NAME }).run(`
    mkdir ${DIRECTORY}
    cd ${DIRECTORY}
    tar --extract --file ${ARCHIVE_DIRECTORY}/$NAME-linux-x64.tar.gz
    grep --recursive --files-with-matches ${digest} $NAME/lib | xargs sed -i s/${digest}/${OTHER_DIGEST}/g
    tar --create --remove-files --use-compress-program 'gzip --fast' --file $NAME-linux-x64.tar.gz $NAME`);
  return DIRECTORY;
}
