/** N-406: the part of `touchmark-node verify` that checks the node's own pages of the state tree. */
import { reportProgress } from "@touchmark/node/runtime/progress";
import { localDisk } from "@touchmark/node/storage/disk";
import { PageFiles, treeDirectory } from "@touchmark/node/storage/page-files";
import { readUsableTree, type StateHead, TreeCommitment } from "@touchmark/state";
import type { StoppedChain } from "./databases.ts";

/** The pages are read in order, so a larger cache would not help. */
const CACHE_BYTES = 2 * 1024 * 1024;

/** Throws `TREE_DAMAGED`, after which the next start builds the tree again (T-17). */
export async function verifyPages({ start, source }: StoppedChain, head: StateHead): Promise<void> {
  const saved = readUsableTree(source, head);
  const directory = treeDirectory(source.path);
  // A home has no pages after a restore or a rollback.
  if (saved === undefined || localDisk.list(directory).length === 0) return;
  const pages = new PageFiles(directory, { disk: localDisk, sync: false });
  try {
    // Loading a page checks it against its parent. That needs no salts, so any secret will do.
    const tree = TreeCommitment.open(start.chain, { pages, cacheBytes: CACHE_BYTES }, saved)?.tree;
    if (tree === undefined) throw pages.damaged("page", "the root page is missing or damaged");
    let checked = 0;
    for (const _ of tree.leaves()) reportProgress("Checking the state tree", ++checked, tree.size);
  } finally {
    await pages.close();
  }
}
