/** K-7: after a recovery, a node's configured peers have new keys. */
import { readFileSync } from "node:fs";
import type { KeyChanges } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import { readOverrides, renderPeer } from "@touchmark/node/config/config";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";

/** Adds each replaced peer to config.toml under its new key. Returns how many were added. */
export function addRecoveredPeers(configPath: string, changes: KeyChanges): number {
  const { peers } = readOverrides(configPath);
  const added = peers.flatMap(({ key, addresses }) => {
    const next = changes.find((it) => equalBytes(it.previous, key))?.next?.key;
    return next === undefined || peers.some((it) => equalBytes(it.key, next))
      ? []
      : [{ key: next, addresses }];
  });
  const sections = [readFileSync(configPath, "utf8"), ...added.map(renderPeer)];
  if (added.length > 0) writePrivateFile(configPath, sections.join("\n"));
  return added.length;
}
