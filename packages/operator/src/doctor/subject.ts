/** N-531: everything that the checks examine. Gathering it needs no passphrase, and changes nothing. */
import { statSync } from "node:fs";
import { devNull } from "node:os";
import { type Overview, overviewResponse } from "@touchmark/api";
import { sendAdminRequest, type User, unprivilegedOwnerOf } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { fromJson, isRejection, type Json, type Schema } from "@touchmark/core";
import { type Config, type ConfigSources, readConfig } from "@touchmark/node/config/config";
import { type HomePaths, homePaths } from "@touchmark/node/config/home";
import { SETTING_NAMES, type Settings } from "@touchmark/node/config/settings";
import { NodeError } from "@touchmark/node/runtime/errors";
import type { DiskStatus } from "@touchmark/node/storage/disk-monitor";
import { type FileHealth, fileHealth } from "@touchmark/services/files/file-admin";
import type { Restarts } from "../admin/host-monitor.ts";
import { type NodeReport, nodeReport } from "../admin/node-report.ts";
import { critical, type Finding, fix, unknown } from "./finding.ts";
import { Shell } from "./shell.ts";

/** Linux truncates a longer socket path. */
const SOCKET_PATH_BYTES_MAX = 107;

export type Sources = Omit<ConfigSources, "path">;

export interface RunningNode {
  readonly overview: Overview;
  readonly report: NodeReport;
  readonly files: FileHealth;
}

export type Disk = Pick<DiskStatus, "path" | "isEssential" | "freeBytes" | "freeInodes" | "daysUntilFull">;

export interface Subject {
  readonly paths: HomePaths;
  readonly shell: Shell;
  readonly env: Sources["env"];
  /** The user that runs the node. */
  readonly owner: User;
  /** What the node would read at its next start. */
  readonly config: Config | NodeError;
  /** The running node's settings, or else the file's. Undefined if neither is known. */
  readonly settings: Settings | undefined;
  /** Has the `doctor.*` settings, even if the file is invalid. */
  readonly limits: Settings;
  readonly node: RunningNode | undefined;
  /** Why `node` is undefined. */
  readonly absence: Finding | undefined;
  readonly isStopped: boolean;
  /** As a running or paused node measures them. */
  readonly disks: readonly Disk[] | undefined;
  /** The services that have failed, or undefined if the node does not respond. */
  readonly restarts: readonly (Restarts & { readonly service: string })[] | undefined;
  /** Milliseconds since the Unix epoch. */
  readonly now: number;
}

function tryConfig(sources: ConfigSources): Config | NodeError {
  try {
    return readConfig(sources);
  } catch (error) {
    if (error instanceof NodeError) return error;
    throw error;
  }
}

type Failure = "stopped" | "silent" | "restarting" | "incompatible";

async function ask<T extends object>(
  home: string,
  kind: string,
  schema: Schema<T>,
  seconds: number,
): Promise<T | Failure> {
  const response = await sendAdminRequest(home, { kind }, AbortSignal.timeout(1_000 * seconds)).catch(
    () => null,
  );
  if (response === undefined) return "stopped";
  if (response === null) return "silent";
  if (objectOf(objectOf(response)["error"])["code"] === "API_FAILED") return "restarting";
  const result = fromJson(schema, objectOf(response)["result"]);
  return isRejection(result) ? "incompatible" : result;
}

async function askNode(home: string, seconds: number): Promise<RunningNode | Failure> {
  const [report, files] = await Promise.all([
    ask(home, "report", nodeReport, seconds),
    ask(home, "fileHealth", fileHealth, seconds),
  ]);
  if (typeof report === "string") return report;
  if (typeof files === "string") return files;

  // The report waits for frozen peers, whose connections can close meanwhile. An earlier overview would contradict it.
  const overview = await ask(home, "overview", overviewResponse, seconds);
  return typeof overview === "string" ? overview : { report, overview, files };
}

/** N-555: a node answers this request even while it is paused. */
async function askStatus(
  home: string,
  seconds: number,
): Promise<Pick<Subject, "disks" | "restarts"> & { readonly paused?: string }> {
  const signal = AbortSignal.timeout(1_000 * seconds);
  const { result } = objectOf(await sendAdminRequest(home, { kind: "status" }, signal).catch(() => null));
  const { paused, disks, restarts } = objectOf(result);

  const numberOf = (value: Json | undefined) => (typeof value === "number" ? value : undefined);
  const items = (Array.isArray(disks) ? disks : []).map(objectOf).map((it) => ({
    path: `${it["path"]}`,
    isEssential: it["isEssential"] === true,
    freeBytes: numberOf(it["freeBytes"]) ?? 0,
    freeInodes: numberOf(it["freeInodes"]),
    daysUntilFull: numberOf(it["daysUntilFull"]),
  }));
  const failed = Object.entries(objectOf(restarts)).map(([service, json]) => {
    const { count, at, cause } = objectOf(json);

    return { service, count: Number(count), at: Number(at), cause: `${cause}` };
  });
  return {
    restarts: restarts === undefined ? undefined : failed,
    disks: items.length > 0 ? items : undefined,
    ...(typeof paused === "string" && { paused }),
  };
}

function objectOf(json: Json | undefined): Readonly<Record<string, Json | undefined>> {
  return typeof json === "object" && json !== null ? Object.fromEntries(Object.entries(json)) : {};
}

function pauseOf(reason: string): Finding {
  const advice = "Free space on that disk. The node then resumes by itself.";
  return critical("NODE_PAUSED", `The node is paused: ${reason}.`, fix(advice));
}

function absenceOf(failure: Failure, { adminSocket }: HomePaths, shell: Shell): Finding {
  if (failure === "silent") {
    const message = "The node is running, but is frozen or overloaded: its admin socket does not respond.";
    return critical("NODE_UNRESPONSIVE", message, shell.andRestart("Check the node's log.", ...shell.log));
  }
  if (failure === "restarting") {
    const advice = fix("Find the cause in the node's log.", ...shell.log);
    return critical(
      "API_RESTARTING",
      "The node is running, but its API thread has failed and is waiting to restart.",
      advice,
    );
  }
  if (failure === "incompatible") {
    const message = "The node did not send a valid report. It may run another release than this command.";
    return unknown("NODE_INCOMPATIBLE", message, shell.andRestart(""));
  }
  if (Buffer.byteLength(adminSocket) <= SOCKET_PATH_BYTES_MAX) {
    return critical("NODE_STOPPED", "The node is not running, or is still starting.", shell.start);
  }
  const message = `The node can have no admin socket, because ${shellQuote(adminSocket)} is longer than ${SOCKET_PATH_BYTES_MAX} bytes.`;
  return unknown("HOME_PATH_TOO_LONG", message, fix("Stop the node, and move its home to a shorter path."));
}

function settingsOf({ settings }: NodeReport): Config | NodeError {
  const known = settings.filter((it) => SETTING_NAMES.some((name) => name === it.name));
  return tryConfig({
    path: devNull,
    flags: Object.fromEntries(known.map((it) => [it.name, it.value])),
    env: {},
  });
}

export async function examine(home: string, { flags, env }: Sources): Promise<Subject> {
  const paths = homePaths(home);
  // Throws if a flag is invalid, which is a problem of the command and not of the node.
  const defaults = readConfig({ path: devNull, flags, env: {} });
  const config = tryConfig({ path: paths.config, flags, env });
  const limits = config instanceof NodeError ? defaults : config;

  const seconds = limits["doctor.timeout-seconds"];
  const [answer, { disks, paused, restarts }] = await Promise.all([
    askNode(home, seconds),
    askStatus(home, seconds),
  ]);

  const node = typeof answer === "string" ? undefined : answer;
  const settings = node === undefined ? config : settingsOf(node.report);
  const owner = node?.report.user ?? unprivilegedOwnerOf(home) ?? statSync(home);
  const shell = new Shell(home, owner, env);
  const absence = typeof answer === "string" ? absenceOf(answer, paths, shell) : undefined;

  return {
    paths,
    shell,
    env,
    owner,
    config,
    settings: settings instanceof NodeError ? undefined : settings,
    limits,
    node,
    absence: paused === undefined ? absence : pauseOf(paused),
    disks,
    restarts,
    isStopped: absence?.status === "critical" && answer === "stopped",
    now: Date.now(),
  };
}

export type Check = (subject: Subject) => readonly Finding[] | Promise<readonly Finding[]>;

export const NEEDS_NODE = unknown("NOT_CHECKED", "Not checked, because it needs a running node.", fix(""));
const NEEDS_SETTINGS = unknown(
  "NOT_CHECKED",
  "Not checked, because it needs a valid configuration.",
  fix(""),
);

export function withNode(check: (node: RunningNode, subject: Subject) => ReturnType<Check>): Check {
  return (subject) => (subject.node === undefined ? [NEEDS_NODE] : check(subject.node, subject));
}

export function withSettings(check: (settings: Settings, subject: Subject) => ReturnType<Check>): Check {
  return (subject) => (subject.settings === undefined ? [NEEDS_SETTINGS] : check(subject.settings, subject));
}
