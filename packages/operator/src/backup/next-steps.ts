import { homePaths } from "@touchmark/node/config/home";
import type { RestoredHome } from "./restore.ts";

/** A description, and the command that performs the step. */
type Step = readonly [description: string, command?: string];

function quoted(path: string): string {
  return /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

function channelSteps(name: string, flags: string): readonly Step[] {
  return [
    [
      "Write a request for the new key, and send it to another member:",
      `touchmark channel join ${name}${flags}`,
    ],
    ["That member lets the new key connect:", `touchmark channel add ${name} REQUEST-FILE`],
    ["Start the node:", `touchmark node start --channel ${name}${flags}`],
    [
      "When it has caught up, replace the old key:",
      `touchmark node validator replace --channel ${name}${flags}`,
    ],
  ];
}

function stepsOf({ home, kind, key, channel }: RestoredHome, flags: string): readonly Step[] {
  if (channel !== undefined) return channelSteps(channel, flags);
  const start: Step = [
    `Start the node, or install it with \`sudo touchmark node service install --home ${quoted(home)}\`:`,
    `touchmark node start --home ${quoted(home)}${flags}`,
  ];
  if (kind === "follower") {
    return [
      [
        "Ask the validators to vote for the new key. OPERATOR is your organisation:",
        `touchmark governance proposal create add-follower OPERATOR ${key}`,
      ],
      start,
    ];
  }
  return [
    [
      "Replace the old key on the ledger. OPERATOR is your organisation's key, and URL is the API of a running node:",
      // Without the node's passphrase file, because the organisation's key usually has another passphrase.
      `touchmark node validator replace ${quoted(homePaths(home).validatorKey)} --as OPERATOR --node URL`,
    ],
    start,
    ["Wait about five minutes, until the new key is a MEMBER:", "touchmark chain validators --node URL"],
  ];
}

/** What `restore` prints. `passphraseFile` is repeated in the commands, so that they can be pasted. */
export function describeRestore(restored: RestoredHome, passphraseFile: string | undefined): string {
  const { home, chainId, height, time, key, kind, missingFiles } = restored;
  const flags = passphraseFile === undefined ? "" : ` --passphrase-file ${quoted(passphraseFile)}`;
  const steps: readonly Step[] = [
    [`If the host or its address has changed, correct ${homePaths(home).config}.`],
    ...missingFiles.map((it): Step => [`Install the TLS file ${it}, which is not in the backup.`]),
    ...stepsOf(restored, flags),
    ["A backup has no API keys. Issue new ones with `touchmark node admin api-key issue NAME`."],
  ];
  return [
    `Restored ${chainId} to ${home}, at height ${height} (backup of ${time}).`,
    `The node has a new key, because an old copy of a key could sign twice: ${key}`,
    ...(restored.hadSigner ? ["The key is in the home. The node no longer uses the remote signer."] : []),
    "",
    kind === "validator" ? "To vote again:" : "To follow the chain again:",
    ...steps.flatMap(([text, command], i) => [
      `  ${i + 1}. ${text}`,
      ...(command ? [`       ${command}`] : []),
    ]),
  ].join("\n");
}
