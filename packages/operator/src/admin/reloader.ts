import type { OpenedHome } from "@touchmark/node/config/home";
import { type Overrides, planReload, type ReloadPlan } from "@touchmark/node/config/reload";
import { NodeError } from "@touchmark/node/runtime/errors";
import type { Log } from "@touchmark/node/telemetry/log";

interface ReloadResult extends Partial<Omit<ReloadPlan, "home">> {
  readonly ok: boolean;
  readonly message: string;
}

/** N-1004: holds the settings in effect. They outlive the node's services, which restart within the process. */
export class Reloader {
  home: OpenedHome;
  /** Why the latest reload failed, if it did. */
  failure: string | undefined;
  private readonly overrides: Overrides;
  private readonly log: Log;
  private readonly apply: () => Promise<void>;

  constructor(home: OpenedHome, overrides: Overrides, log: Log, apply: () => Promise<void>) {
    this.home = home;
    this.overrides = overrides;
    this.log = log;
    this.apply = apply;
  }

  async reload(): Promise<ReloadResult> {
    const { log } = this;
    let plan: ReloadPlan;
    try {
      plan = planReload(this.home, this.overrides);
    } catch (error) {
      this.failure = error instanceof NodeError ? error.message : `${error}`;
      log.error("reload failed; keeping the previous settings", { error: this.failure });
      return { ok: false, message: `The node keeps its previous settings. ${this.failure}` };
    }

    const { home, changed, needsRestart } = plan;
    this.home = home;
    this.failure = undefined;
    log.setLevel(home.config["log.level"]);
    await this.apply();

    log.info("configuration reloaded", { changed: changed.join(", ") });
    const sentences = [`Reloaded. Changed: ${changed.join(", ") || "nothing"}.`];
    if (needsRestart.length > 0) {
      log.warn("some changed settings need a restart", { settings: needsRestart.join(", ") });
      sentences.push(`Restart the node to apply: ${needsRestart.join(", ")}.`);
    }
    return { ok: true, message: sentences.join(" "), changed, needsRestart };
  }
}
