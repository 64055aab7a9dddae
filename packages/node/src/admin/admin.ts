import { Session } from "node:inspector/promises";
import { isIP } from "node:net";
import { setTimeout } from "node:timers/promises";
import { assertNever, bytesToHex } from "@touchmark/core";
import { isAddress } from "../config/config.ts";
import { writeOwnFile } from "../config/own-file.ts";
import type { Admission } from "../p2p/admission.ts";
import { isKey } from "../p2p/conduct.ts";
import type { Log } from "../telemetry/log.ts";
import type { AdminAction, AdminAnswer } from "./actions.ts";

export interface AdminParts {
  readonly log: Log;
  readonly admission: Admission;
  /** Where a profile is written; the newest one stays. */
  readonly profilePath: string;
  stop(): void;
}

function done(said: string): AdminAnswer {
  return { isDone: true, said };
}

function refused(said: string): AdminAnswer {
  return { isDone: false, said };
}

/** N-101: does what an operator asks for, in the loop's thread. */
export class Admin {
  private readonly parts: AdminParts;
  private isProfiling = false;

  constructor(parts: AdminParts) {
    this.parts = parts;
  }

  perform(action: AdminAction): AdminAnswer {
    const { log, admission } = this.parts;
    if (action.kind !== "logLevel") log.info("the operator asks", { for: action.kind });
    switch (action.kind) {
      case "logLevel":
        log.setLevel(action.level);
        return done(`the log says ${action.level} and more`);
      case "ban":
        if (!isWho(action.who)) return refused("who is a key of 64 hexadecimal digits, or an address");
        admission.ban(action.who, 1_000 * action.seconds);
        return done(`${action.who} is banned for ${action.seconds} s`);
      case "unban":
        return admission.unban(action.who)
          ? done(`nothing is held against ${action.who} any more`)
          : refused(`nothing is held against ${action.who}`);
      case "dial":
        return this.dial(action);
      case "profile":
        return this.profile(action.seconds);
      case "stop":
        // Whoever asked still hears the answer.
        setImmediate(() => this.parts.stop());
        return done("the node stops");
      default:
        return assertNever(action);
    }
  }

  private dial({ key, address }: Extract<AdminAction, { readonly kind: "dial" }>): AdminAnswer {
    if (address !== undefined && !isAddress(address))
      return refused("an address is /ip4/192.0.2.7/tcp/7701, say");
    const name = bytesToHex(key);
    return this.parts.admission.dial(key, address)
      ? done(`${name} is being dialled`)
      : refused(`${name} is connected already, or isn't admitted`);
  }

  private profile(seconds: number): AdminAnswer {
    const { log, profilePath } = this.parts;
    if (this.isProfiling) return refused("a profile is being taken");
    this.isProfiling = true;
    profileFor(seconds, profilePath)
      .then(() => log.info("the profile is there", { at: profilePath }))
      .catch((error: unknown) => log.warn("the profile failed", { what: String(error) }))
      .finally(() => {
        this.isProfiling = false;
      });
    return done(`in ${seconds} s there is a profile of the loop in ${profilePath}`);
  }
}

function isWho(who: string): boolean {
  return isKey(who) || isIP(who) !== 0;
}

/** As browsers' tools read it. */
async function profileFor(seconds: number, path: string): Promise<void> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    await setTimeout(1_000 * seconds, undefined, { ref: false });
    const { profile } = await session.post("Profiler.stop");
    writeOwnFile(path, JSON.stringify(profile));
  } finally {
    session.disconnect();
  }
}
