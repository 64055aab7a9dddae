/**
 * `movement_blocks` stores the heights of 32 consecutive blocks as the bits of one integer. An account that
 * pays in every block then needs one row for 32 blocks.
 */
const SET_BLOCKS = 32;

/** The `height` column of the row that covers this height, which is the highest height that the row can hold. */
export function lastHeightOfSet(height: number): number {
  return height - (height % SET_BLOCKS) + SET_BLOCKS - 1;
}

export function withHeight(blocks: number, height: number): number {
  return (blocks | (1 << (lastHeightOfSet(height) - height))) >>> 0;
}

/** In descending order. */
export function heightsInSet(lastHeight: number, blocks: number): readonly number[] {
  const heights: number[] = [];
  for (let bit = 0; bit < SET_BLOCKS; bit++) if ((blocks >>> bit) & 1) heights.push(lastHeight - bit);
  return heights;
}
