/** The cursor after which a webhook starts or resumes. */
import { InputError, parseCursor } from "@touchmark/client";

interface HeadReader {
  readonly light: { readHead(): Promise<{ readonly header: { readonly height: number } }> };
}

export function checkCursor(cursor: string): { readonly height: number; readonly index: number } {
  const position = parseCursor(cursor);
  if (position !== undefined) return position;
  throw new InputError(
    `invalid cursor ${JSON.stringify(cursor)}`,
    "A cursor has the form height.index, such as 12.1. Use 0.0 for all events.",
  );
}

/**
 * Returns `from`, or by default the cursor just before the next block. A later cursor is rejected, because it
 * would silently skip future events. The event log is not used, because it may still be catching up.
 */
export async function startCursor({ light }: HeadReader, from: string | undefined): Promise<string> {
  const nextHeight = (await light.readHead()).header.height + 1;
  const current = `${nextHeight}.0`;
  if (from === undefined) return current;
  const { height, index } = checkCursor(from);
  if (height < nextHeight || (height === nextHeight && index === 0)) return from;
  throw new InputError(`the cursor ${from} is ahead of the ledger`, `Use ${current} or an earlier cursor.`);
}
