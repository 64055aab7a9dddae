/** The checks of the node's place in the network. They need a running node. */
import { type Overview, scheduleToText } from "@touchmark/api";
import { bytesToHex, type Digest, equalBytes, MILLISECOND } from "@touchmark/core";
import { isNewerRelease, RELEASE, RULES_DIGEST } from "@touchmark/node/runtime/release";
import type { NodeReport } from "../admin/node-report.ts";
import {
  countOf,
  critical,
  type Finding,
  type Fix,
  fix,
  ok,
  orOk,
  roughly,
  skipped,
  unknown,
  warning,
} from "./finding.ts";
import { type Check, type RunningNode, type Subject, withNode } from "./subject.ts";
import { labelOf, labelOfKey, otherValidators, ownValidator } from "./validators.ts";

const ASK_OPERATOR = "Ask its operator to run `touchmark node doctor`.";
const UPGRADE = "See docs/guide/upgrading.md.";

export const checkNode: Check = ({ node, absence, shell }) => {
  if (node === undefined) return absence === undefined ? [] : [absence];

  const { status } = node.overview;
  const own = ownValidator(node.overview);
  if (status.halted !== undefined) {
    const message = `The node has halted: ${status.halted}`;
    // The signer check has the fix.
    if (node.report.signerFailure !== undefined) return [critical("NODE_HALTED", message, fix(""))];

    const advice = "Keep the data directory, and save the diagnostics for a bug report.";
    const dump = shell.withAccess(shell.touchmark("node debug dump --to touchmark-dump.json"));
    return [critical("NODE_HALTED", message, fix(advice, dump))];
  }

  if (own?.status === "SUSPENDED") {
    const message = "This validator is suspended, because its key signed conflicting messages.";
    const advice = "Replace the key, as docs/guide/validator-set.md describes.";
    return [critical("VALIDATOR_SUSPENDED", message, fix(advice))];
  }

  if (!node.report.isConsensusRunning) {
    const message =
      "The node takes no part in consensus yet. It waits for enough validators, or imports a snapshot.";
    const remedy = fix("Connect it to more validators. Its log shows the progress.", ...shell.log);
    return [critical("CONSENSUS_NOT_STARTED", message, remedy)];
  }

  const role = own === undefined ? "follower" : `validator (${own.status})`;
  return [ok(`The node runs as a ${role} of ${status.chainId}.`)];
};

const REJECTIONS: Readonly<Record<string, readonly [reason: string, advice: string]>> = {
  WRONG_CHAIN: [
    "it has another genesis",
    "Compare the chain id with its operator, and use the same genesis file.",
  ],
  WRONG_VERSION: ["it has no wire version in common with this node", `Upgrade the older node. ${UPGRADE}`],
  WRONG_CONSENSUS: [
    "it runs another consensus protocol",
    "Give both nodes the same file in consensus.protocol, and restart them.",
  ],
  OWN_KEY: [
    "the node at its address has this node's key",
    "Correct the address. Never run two nodes with one key.",
  ],
};

function whyAbsent(
  peer: NodeReport["absentPeers"][number],
  { status }: Overview,
  { shell, paths }: Subject,
): readonly [string, Fix] {
  const { addresses, failure } = peer;
  const key = bytesToHex(peer.key);

  if (addresses.length === 0) {
    return [
      "this node has no address for it",
      shell.andReload(`Add a [[peer]] table with the key ${key} and its address.`, shell.edit(paths.config)),
    ];
  }

  if (failure === "UNKNOWN_KEY") {
    const advice = `Ask the validators to vote for the follower ${bytesToHex(status.key)}, or ask the operator of that node to lift its ban.`;
    const restored = "If this node is a restored validator, run `touchmark node validator replace` instead.";
    return ["it does not accept this node's key", fix(`${advice} ${restored}`)];
  }

  if (failure === "WRONG_KEY") {
    const advice =
      "If this node's data is older than a quorum recovery or a key replacement, it normally verifies the new key within a minute. Otherwise get the current key and address from that operator, and put them in the [[peer]] table. After a fork, also copy a validator's config/forks.txt.";
    return ["the node at its address has another key", shell.andRestart(advice, shell.edit(paths.config))];
  }

  const [code = "", detail] = failure?.split(": ") ?? [];
  const known = REJECTIONS[code];
  if (known !== undefined) return [detail ?? known[0], fix(known[1])];

  const reason = `${addresses.join(" or ")} does not accept a connection${failure === undefined ? "" : ` (${failure})`}`;
  return [
    reason,
    fix(`${ASK_OPERATOR} Check the address and your firewall, then dial it.`, shell.admin(`dial ${key}`)),
  ];
}

function disconnectedPeers({ overview, report }: RunningNode, subject: Subject): readonly Finding[] {
  const { config } = subject;
  const configured = "peers" in config ? config.peers : [];
  const validators = otherValidators(overview);
  const own = ownValidator(overview);
  const isValidator = own !== undefined;

  // While a restored node joins, its operator's old key is still in the set, but has no node.
  const ownName = own?.isInSet === false ? own.name : undefined;
  const others = validators.filter((it) => ownName === undefined || it.name !== ownName);
  // A follower needs only the peers that its operator chose. Other validators may well refuse it.
  const wanted = isValidator ? others : configured;

  return report.absentPeers
    .filter((peer) => wanted.some((it) => equalBytes(it.key, peer.key)))
    .map((peer) => {
      const [reason, remedy] = whyAbsent(peer, overview, subject);
      return warning(
        "PEER_DISCONNECTED",
        `${labelOfKey(overview, peer.key)} is not connected: ${reason}.`,
        remedy,
      );
    });
}

function bannedValidators({ overview, report }: RunningNode, { shell }: Subject): readonly Finding[] {
  return otherValidators(overview)
    .filter((it) => report.banned.includes(bytesToHex(it.key)))
    .map((validator) => {
      const unban = fix(
        "The log has the reason. If it no longer applies, lift the ban.",
        shell.admin(`unban ${bytesToHex(validator.key)}`),
      );
      return warning("PEER_BANNED", `This node has banned the validator ${labelOf(validator)}.`, unban);
    });
}

function validatorsNotVoting({ overview, report }: RunningNode): readonly Finding[] {
  const own = ownValidator(overview);
  return overview.validators
    .filter(({ health }) => report.isConsensusRunning && health?.isConnected && health.absence !== undefined)
    .map((validator) => {
      const message = `${labelOf(validator)} does not vote: ${validator.health?.absence}.`;
      const advice = validator === own ? "See the other findings, and the node's log." : ASK_OPERATOR;
      return warning("VALIDATOR_NOT_VOTING", message, fix(advice));
    });
}

export const checkPeers = withNode((node, subject) => {
  const { overview } = node;
  const { status } = overview;
  const others = otherValidators(overview);
  const connected = others.filter((it) => it.health?.isConnected).length;
  const voting = others.filter(({ health }) => health?.isConnected && health.absence === undefined).length;
  const needed = node.report.quorum - Number(status.isValidator);

  const problems = [
    ...disconnectedPeers(node, subject),
    ...bannedValidators(node, subject),
    ...validatorsNotVoting(node),
  ];
  const remedy =
    problems.length > 0
      ? fix("")
      : subject.shell.andReload("Add a [[peer]] table.", subject.shell.edit(subject.paths.config));

  if (status.isValidator && voting < needed) {
    const message = `This validator needs ${needed} others that vote, but has ${voting}.`;
    return [critical("NO_QUORUM", message, remedy), ...problems];
  }
  if (voting === needed && voting < others.length) {
    const postpone = fix("Postpone any maintenance until all validators vote.");
    return [warning("QUORUM_AT_RISK", "The chain stops if one more validator fails.", postpone), ...problems];
  }
  if (status.peers === 0 && others.length > 0) {
    return [critical("NO_PEERS", "The node has no peers.", remedy), ...problems];
  }

  return orOk(
    problems,
    `The node has ${countOf(status.peers, "peer")}, including ${countOf(connected, "validator")}.`,
  );
});

export const checkLag = withNode(({ overview, report }, { limits, shell }) => {
  const { status, networkHeight, time } = overview;
  const behind = (networkHeight ?? 0) - status.finalHeight;
  if (behind > limits["doctor.lag-blocks"]) {
    const message = `The node is at height ${status.finalHeight}, ${countOf(behind, "block")} behind the network.`;
    const remedy = fix(
      "Watch it catch up. If the gap grows, give it a faster CPU, disk or network.",
      shell.withAccess(shell.touchmark("chain top")),
    );
    return [warning("NODE_BEHIND", message, remedy)];
  }

  const ageMs = Number((time - (status.horizon ?? report.genesisTime)) / MILLISECOND);
  if (!report.isClockWrong && ageMs > 1_000 * limits["doctor.stall-seconds"]) {
    const advice =
      status.peers === 0 && otherValidators(overview).length > 0
        ? "This node has no peers, so the chain may be running without it. Fix its connections first. This shows them:"
        : "More than two thirds of the validators must be running and connected. This shows which are missing:";
    const remedy = fix(advice, shell.withAccess(shell.touchmark("chain top --once")));
    return [critical("CHAIN_STALLED", `The node has had no new block for ${roughly(ageMs)}.`, remedy)];
  }

  if (networkHeight === undefined) {
    const message = "Not checked, because too few validators have reported their height.";
    return [unknown("LAG_UNKNOWN", message, fix(""))];
  }

  const lag = countOf(Math.max(0, behind), "block");
  return [ok(`The node is at height ${status.finalHeight}, ${lag} behind the network.`)];
});

/** L-1005: the overview lacks the vote's digest, so the operator compares the two. */
export function otherBuildAdvice(installed: Digest | undefined): string {
  const digest = installed === undefined ? "no digest" : `the digest ${bytesToHex(installed)}`;
  return [
    `The installed build has ${digest}.`,
    "If `touchmark chain status` shows another `scheduledDigest`, install the release whose notes have that digest.",
    "See docs/guide/upgrading.md#replace-another-build.",
    "The next release checks a channel's custom modules only as the node starts.",
  ].join(" ");
}

/** The validators, including this one, that are not ready for a scheduled upgrade. */
function upgradeFindings(overview: Overview, { shell }: Subject): readonly Finding[] {
  const { status, ledger } = overview;
  if (ledger.scheduled === undefined) return [];

  const { upgrade, ready } = ledger.scheduled;
  const activation = `A vote has scheduled ${scheduleToText(ledger.scheduled)}`;
  const isReady = (key: Uint8Array) => ready.some((it) => equalBytes(it, key));

  const findings: Finding[] = [];
  if (upgrade.kind === "ledger" && upgrade.version > ledger.supported) {
    const message = `${activation}. This node supports only version ${ledger.supported}, and will stop then.`;
    findings.push(
      critical("UPGRADE_REQUIRED", message, shell.andRestart(`Install a newer release. ${UPGRADE}`)),
    );
  } else if (status.isValidator && !isReady(status.key)) {
    const advice =
      upgrade.kind === "module"
        ? fix("Install its package. If it is installed, the node's log says why it cannot run.")
        : shell.andRestart(otherBuildAdvice(RULES_DIGEST));
    findings.push(critical("UPGRADE_REQUIRED", `${activation}. This node is not ready.`, advice));
  }

  const late = otherValidators(overview)
    .filter((it) => !isReady(it.key))
    .map(labelOf);
  if (late.length > 0) {
    const message = `${activation}, and these validators are not ready: ${late.join(", ")}.`;
    findings.push(warning("PEER_UPGRADE_REQUIRED", message, fix("Ask their operators to upgrade.")));
  }

  return findings;
}

/** Compares the running release with the installed one, and with those of the other validators. */
function releaseFindings(overview: Overview, { shell }: Subject): readonly Finding[] {
  const { status } = overview;
  const others = otherValidators(overview);
  const findings: Finding[] = [];

  const differing = others.filter((it) => it.health?.hasOtherRules === true).map(labelOf);
  if (differing.length > 0) {
    const message = `These validators run a build that has other rules for the same ledger version: ${differing.join(", ")}.`;
    const advice = "Agree on one release with their operators. Otherwise the nodes' states can diverge.";
    findings.push(warning("PEER_RULES_DIFFER", message, fix(advice)));
  }

  if (status.version !== RELEASE) {
    const message = `The node runs release ${status.version}, but ${RELEASE} is installed.`;
    findings.push(warning("RESTART_PENDING", message, shell.andRestart("")));
  }

  const newer = others.filter((it) => isNewerRelease(it.health?.release ?? "", status.version));
  // Fewer could all be lying.
  if (3 * newer.length >= status.validators && status.version === RELEASE) {
    const message = `The node runs release ${status.version}, and ${countOf(newer.length, "validator")} a newer one, such as ${newer[0]?.health?.release}.`;
    findings.push(warning("RELEASE_OLD", message, shell.andRestart(`Install the newer release. ${UPGRADE}`)));
  }

  return findings;
}

export const checkVersions = withNode(({ overview }, subject) => {
  const { status, ledger } = overview;
  const findings = [...upgradeFindings(overview, subject), ...releaseFindings(overview, subject)];
  return orOk(findings, `The node runs release ${status.version} and ledger version ${ledger.active}.`);
});

/**
 * N-534: checks that the file store works, that a validator replicates files, and that no file is overdue.
 */
export const checkFiles = withNode(({ files, overview }, { settings, shell }) => {
  if (files.failure !== undefined) {
    const advice = "Check the disk, or the files.s3 settings and credentials. This tries again:";
    const message = `The file store fails: ${files.failure}`;
    return [critical("FILE_STORE_FAILED", message, fix(advice, shell.admin("file status")))];
  }

  if (settings?.["files.replicate"] === "never" && overview.status.isValidator) {
    const message =
      "This validator keeps no copies of files, so each file has one copy fewer than clients expect.";
    const remedy = shell.andRestart("Enable replication.", shell.set("files.replicate", "auto"));
    return [warning("REPLICATION_DISABLED", message, remedy)];
  }

  if (files.overdue === undefined) {
    const message = "Not checked, because the node has only just started.";
    return [unknown("FILES_UNKNOWN", message, fix("Run the doctor again in a minute."))];
  }
  if (files.overdue === 0) {
    return [ok(`The node stores ${countOf(files.files, "file")}, and none is overdue.`)];
  }

  const message = `The node still lacks ${countOf(files.overdue, "file")} that its peers have.`;
  const advice =
    "Check the free space, files.mib-per-second and the node's log. This fetches the files again:";
  return [warning("FILES_MISSING", message, fix(advice, shell.admin("file status")))];
});

function newRecoveryKey({ shell }: Subject): Finding {
  const create = `touchmark node recover new-key --to recovery-key.json --passphrase-file recovery-passphrase.txt --json`;
  const remedy = shell.andRestart(
    "Create and register one. Afterwards, store both new files offline, apart from each other.",
    "(umask 077; set -C; head -c 24 /dev/urandom | base64 > recovery-passphrase.txt)",
    `KEY=$(${create} | grep -oE '[0-9a-f]{64}') && ${shell.withAccess(shell.touchmark('node config set recovery.key "$KEY"'))}`,
  );
  return warning(
    "RECOVERY_KEY_MISSING",
    "This validator has no recovery key, so it cannot help to restart the chain after several lost disks.",
    remedy,
  );
}

export const checkRecoveryKey = withNode(({ overview }, subject) => {
  const own = ownValidator(overview);
  if (own === undefined) return [skipped("A follower needs no recovery key.")];
  if (own.hasRecoveryKey) return [ok("The ledger has this validator's recovery key.")];

  const { settings, config, shell } = subject;
  const message = "recovery.key is set, but the key is not on the ledger yet.";
  if (settings?.["recovery.key"]) {
    return [
      warning(
        "RECOVERY_KEY_PENDING",
        message,
        fix(
          "Wait a minute. The node registers it while the chain runs. If the warning stays, another validator may have registered the same key, so set a new one.",
        ),
      ),
    ];
  }

  const isInFile = "recovery.key" in config && config["recovery.key"] !== "";
  return [
    isInFile ? warning("RECOVERY_KEY_PENDING", message, shell.andRestart("")) : newRecoveryKey(subject),
  ];
});
