/** The checks of the disk and the clock. */
import { closeSync, constants, fdatasyncSync, openSync, statfsSync, unlinkSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";
import { formatSize, shellQuote } from "@touchmark/client/text";
import { must } from "@touchmark/core";
import { queryChrony } from "@touchmark/node/clock/clock-monitor";
import {
  DAYS_MAX,
  fileReserveOf,
  freeSpaceOf,
  isBelow,
  MIB,
  thresholdsOf,
} from "@touchmark/node/storage/disk-space";
import {
  countOf,
  critical,
  type Finding,
  fix,
  ok,
  orOk,
  roughly,
  skipped,
  unknown,
  warning,
} from "./finding.ts";
import { type Check, type Disk, type RunningNode, type Subject, withSettings } from "./subject.ts";
import { labelOf, otherValidators } from "./validators.ts";

const DAY_MS = 86_400_000;
const NANOS_PER_MS = 1e6;

/** A stopped node has no estimate of the growth. */
function measureDisk(path: string): Disk {
  const { bytes, inodes } = freeSpaceOf(statfsSync(path));
  return { path, isEssential: true, freeBytes: bytes, freeInodes: inodes, daysUntilFull: undefined };
}

function describeDisk({ freeBytes, daysUntilFull: days }: Disk): string {
  const outlook = days === undefined || days >= DAYS_MAX ? "" : `, enough for ${roughly(days * DAY_MS)}`;
  return `${formatSize(freeBytes)} free${outlook}`;
}

export const checkDisk = withSettings(
  (settings, { paths, shell, limits, disks = [measureDisk(paths.data)] }) => {
    const { resume, reserve } = thresholdsOf(settings);
    const low = { ...reserve, bytes: Math.max(fileReserveOf(settings), limits["doctor.disk-mib"] * MIB) };
    const problems = disks.flatMap((disk) => {
      const { path, isEssential, freeBytes: bytes, freeInodes: inodes, daysUntilFull } = disk;
      const inodeCount = (inodes ?? reserve.inodes) < reserve.inodes ? `, and ${inodes} free inodes` : "";
      const message = `The disk of ${path} has ${describeDisk(disk)}${inodeCount}.`;
      const advice = "Enlarge the disk, or delete files that are not the node's. See docs/guide/runbook.md.";
      const more = fix(
        advice,
        `df -h ${shellQuote(dirname(path))}`,
        shell.withAccess(`du -h -d 2 ${shellQuote(path)}`),
      );

      if (isEssential && isBelow({ bytes, inodes }, resume)) return [critical("DISK_FULL", message, more)];
      if (isBelow({ bytes, inodes }, isEssential ? low : reserve)) {
        return [warning("DISK_LOW", message, more)];
      }
      const isFilling = daysUntilFull !== undefined && daysUntilFull < limits["doctor.disk-days"];
      return isFilling ? [warning("DISK_FILLING", message, more)] : [];
    });
    return orOk(problems, `The disk has ${describeDisk(must(disks[0], "the disk of the data directory"))}.`);
  },
);

const FSYNC_SAMPLES = 9;
const FSYNC_BYTES = 4_096;
/** Linux's flag for a file that has no name. Node does not export it. */
const O_TMPFILE = 0o20000000 | constants.O_DIRECTORY;

/** N-530: the file has no name, so nothing stays in the home, even if root runs this and is killed. */
function openUnnamedFile(directory: string): number {
  try {
    return openSync(directory, O_TMPFILE | constants.O_WRONLY, 0o600);
  } catch {
    // Not Linux, or a file system without the flag.
    const path = join(directory, `doctor-${process.pid}`);
    const descriptor = openSync(path, "wx", 0o600);
    unlinkSync(path);
    return descriptor;
  }
}

function medianOf(values: readonly number[]): number {
  return must(values.toSorted((a, b) => a - b)[values.length >> 1], "the median");
}

export const checkFsync: Check = ({ paths, limits, shell }) => {
  const descriptor = openUnnamedFile(paths.data);
  const time = (): number => {
    const start = performance.now();
    writeSync(descriptor, new Uint8Array(FSYNC_BYTES));
    fdatasyncSync(descriptor);
    return performance.now() - start;
  };

  let ms: number;
  try {
    ms = medianOf(Array.from({ length: FSYNC_SAMPLES }, time));
  } finally {
    closeSync(descriptor);
  }

  const message = `A synced write takes ${ms.toFixed(2)} ms.`;
  if (ms <= limits["doctor.fsync-ms"]) return [ok(message)];

  const advice = `Every vote waits for one. Move ${paths.data} to a local SSD that nothing else uses heavily, or accept the delay:`;
  const accept = shell.set("doctor.fsync-ms", `${Math.ceil(2 * ms)}`);
  return [
    warning("FSYNC_SLOW", `${message} The limit is ${limits["doctor.fsync-ms"]} ms.`, fix(advice, accept)),
  ];
};

function offsetText(ms: number): string {
  return `${roughly(ms)} ${ms < 0 ? "behind" : "ahead"}`;
}

/** The offset of each other validator's clock, from its latest ping. */
function clockSamples(overview: RunningNode["overview"]) {
  return otherValidators(overview).flatMap((validator) => {
    const ping = validator.health?.ping;
    if (ping === undefined) return [];

    // The response may have taken any part of the round trip.
    const errorMs = Number(ping.roundTrip) / NANOS_PER_MS / 2;
    return [{ validator, ms: ping.clockOffset / NANOS_PER_MS, errorMs }];
  });
}

/**
 * Compares the node's clock with the system clock and with the validators' clocks. Undefined if no validator
 * has answered a recent ping.
 */
function compareClocks(
  { overview, report }: RunningNode,
  { limits, shell }: Subject,
): readonly Finding[] | undefined {
  const step = fix("Correct the system clock.", shell.asRoot("chronyc makestep"));
  if (report.isClockWrong) {
    return [critical("CLOCK_WRONG", overview.status.clockFault ?? "The clock is wrong.", step)];
  }

  const samples = clockSamples(overview);
  if (samples.length === 0) return undefined;

  const limit = limits["doctor.clock-ms"];
  if (Math.abs(report.systemClockOffsetMs) > limit) {
    const message = `The system clock differs from the node's clock by ${roughly(report.systemClockOffsetMs)}. The node ignores steps until it restarts.`;
    const remedy = shell.andRestart("Make sure that the system clock is correct.", "chronyc tracking");
    return [warning("CLOCK_STEPPED", message, remedy)];
  }

  const ahead = samples.filter((it) => it.ms - it.errorMs > limit);
  const behind = samples.filter((it) => it.ms + it.errorMs < -limit);
  const majority = [ahead, behind].find((it) => 2 * it.length > samples.length);
  if (majority !== undefined) {
    const offset = offsetText(-medianOf(majority.map((it) => it.ms)));
    const message = `This node's clock is ${offset}, according to ${countOf(majority.length, "validator")}.`;
    return [warning("CLOCK_SKEW", message, step)];
  }

  const findings = [...ahead, ...behind].map(({ validator, ms }) =>
    warning(
      "PEER_CLOCK_SKEW",
      `The clock of ${labelOf(validator)} is ${offsetText(ms)}.`,
      fix("Ask its operator to run `touchmark node doctor`."),
    ),
  );
  return orOk(findings, `The clock is within ${limit} ms of ${countOf(samples.length, "validator")}.`);
}

export const checkClock: Check = async (subject) => {
  const { node, shell } = subject;
  const tracking = await queryChrony();
  const compared = node && compareClocks(node, subject);

  if (tracking?.isSynchronised === false) {
    const sources = fix(
      "Give chrony sources that it can reach.",
      "chronyc sources -v",
      shell.asRoot("chronyc burst 4/4"),
    );
    const problems = compared?.filter((it) => it.status !== "ok") ?? [];
    return [
      ...problems,
      warning("CLOCK_UNSYNCHRONISED", "chrony has not synchronised the system clock.", sources),
    ];
  }

  if (compared !== undefined) return compared;
  if (tracking !== undefined) return [ok("chrony has synchronised the system clock.")];
  if (node !== undefined && otherValidators(node.overview).length === 0) {
    return [skipped("There is no other validator to compare the clock with.")];
  }

  const message = "Not checked, because neither a validator nor chrony reports the time.";
  return [
    unknown("CLOCK_UNKNOWN", message, fix("Install and start chrony, or connect the node to a validator.")),
  ];
};
