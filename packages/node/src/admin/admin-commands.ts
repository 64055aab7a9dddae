import { Session } from "node:inspector/promises";
import { isIP } from "node:net";
import { setTimeout } from "node:timers/promises";
import {
  assertNever,
  binary,
  bytesToHex,
  integer,
  optional,
  text,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { choice } from "@touchmark/state";
import { isAddress } from "../config/config.ts";
import type { PeerManager } from "../p2p/peer-manager.ts";
import { isKey } from "../p2p/peer-score.ts";
import { writePrivateFile } from "../runtime/durable-file.ts";
import { LOG_LEVELS, type Log } from "../telemetry/log.ts";

const TARGET_BYTES_MAX = 64;
const ADDRESS_BYTES_MAX = 256;
const PATH_BYTES_MAX = 4_096;
const WEEK_SECONDS = 7 * 24 * 3_600;
const PROFILE_SECONDS_MAX = 300;

/** N-101: Every request that the admin socket accepts. */
export const adminRequest = variant({
  logLevel: [1, { level: choice([...LOG_LEVELS, "silent"]) }],
  /** `target` is a peer key in hex or an IP address. */
  ban: [2, { target: text(1, TARGET_BYTES_MAX), seconds: integer(1, WEEK_SECONDS) }],
  unban: [3, { target: text(1, TARGET_BYTES_MAX) }],
  /** Dials immediately, trying `address` first if given. */
  dial: [4, { key: binary(32), address: optional(text(1, ADDRESS_BYTES_MAX)) }],
  /** Records a CPU profile of the consensus thread. */
  profile: [5, { seconds: integer(1, PROFILE_SECONDS_MAX) }],
  stop: [6, {}],
  backup: [7, { to: text(1, PATH_BYTES_MAX) }],
  snapshot: [8, { to: text(1, PATH_BYTES_MAX) }],
  dump: [9, {}],
});
export type AdminRequest = ValueOf<typeof adminRequest>;
export type AdminCommand = Exclude<AdminRequest, { readonly kind: "backup" | "snapshot" | "dump" }>;

export interface AdminResult {
  readonly ok: boolean;
  readonly message: string;
}

// The `touchmark admin` commands, which change a running node without a restart.

export interface AdminOptions {
  readonly log: Log;
  readonly peers: PeerManager;
  /** Each profile overwrites the previous one. */
  readonly profilePath: string;
  stop(): void;
}

function success(message: string): AdminResult {
  return { ok: true, message };
}

function failure(message: string): AdminResult {
  return { ok: false, message };
}

/** N-101: Executes admin commands on the consensus thread. */
export class Admin {
  private readonly options: AdminOptions;
  private isProfiling = false;

  constructor(options: AdminOptions) {
    this.options = options;
  }

  execute(command: AdminCommand): AdminResult {
    const { log, peers } = this.options;
    if (command.kind !== "logLevel") log.info("admin command received", { command: command.kind });
    switch (command.kind) {
      case "logLevel":
        log.setLevel(command.level);
        return success(`Log level set to ${command.level}.`);
      case "ban":
        if (!isBanTarget(command.target))
          return failure("The target must be a peer key (64 hex digits) or an IP address.");
        peers.ban(command.target, 1_000 * command.seconds);
        return success(`Banned ${command.target} for ${command.seconds} s.`);
      case "unban":
        return peers.unban(command.target)
          ? success(`Cleared the ban and score of ${command.target}.`)
          : failure(`${command.target} has no ban or penalty score.`);
      case "dial":
        return this.dial(command);
      case "profile":
        return this.profile(command.seconds);
      case "stop":
        // Send the response before stopping.
        setImmediate(() => this.options.stop());
        return success("The node is stopping.");
      default:
        return assertNever(command);
    }
  }

  private dial({ key, address }: Extract<AdminCommand, { readonly kind: "dial" }>): AdminResult {
    if (address !== undefined && !isAddress(address))
      return failure("The address must be a multiaddress such as /ip4/192.0.2.7/tcp/7701.");
    const name = bytesToHex(key);
    return this.options.peers.dial(key, address)
      ? success(`Dialling ${name}.`)
      : failure(`${name} is already connected or is not an allowed peer.`);
  }

  private profile(seconds: number): AdminResult {
    const { log, profilePath } = this.options;
    if (this.isProfiling) return failure("A profile is already being recorded.");
    this.isProfiling = true;
    recordProfile(seconds, profilePath)
      .then(() => log.info("CPU profile written", { at: profilePath }))
      .catch((error: unknown) => log.warn("CPU profile failed", { error: String(error) }))
      .finally(() => {
        this.isProfiling = false;
      });
    return success(`The CPU profile will be written to ${profilePath} in ${seconds} s.`);
  }
}

function isBanTarget(target: string): boolean {
  return isKey(target) || isIP(target) !== 0;
}

/** Writes a `.cpuprofile` file for Chrome DevTools. */
async function recordProfile(seconds: number, path: string): Promise<void> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    await setTimeout(1_000 * seconds, undefined, { ref: false });
    const { profile } = await session.post("Profiler.stop");
    writePrivateFile(path, JSON.stringify(profile));
  } finally {
    session.disconnect();
  }
}
