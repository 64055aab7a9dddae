/** Finds out whether a finite input had the data that its rules need, so that a typo cannot pass for success. */
import type { Database } from "./buffer/database.ts";
import type { InputConfig } from "./config.ts";
import type { Item } from "./machine-data/input.ts";
import { isOneOf } from "./rules/rule.ts";

export class ImportCheck {
  private malformed = 0;
  private usable = 0;
  private readonly database: Database;
  private readonly config: InputConfig;

  constructor(database: Database, config: InputConfig) {
    this.database = database;
    this.config = config;
  }

  /** The names are stored, because an import can be stopped and continued. */
  note(items: readonly Item[]): void {
    const malformed = items.filter((it) => it.kind === "malformed").length;
    this.malformed += malformed;
    this.usable += items.length - malformed;
    for (const names of this.unseen()) {
      if (items.some((it) => it.kind === "observation" && isOneOf(it.name, names))) {
        this.database.setSetting(this.settingName(names), "true");
      }
    }
  }

  /** Why the input was not usable. Undefined if it was, or had nothing new. */
  problem(): string | undefined {
    if (this.usable === 0) return this.malformed > 0 ? "has only malformed data" : undefined;
    const missing = this.unseen().map((names) => names.join(" or "));
    return missing.length > 0 ? `has no observation named ${missing.join(", and none named ")}` : undefined;
  }

  private unseen(): readonly (readonly string[])[] {
    return this.config.observations.filter((it) => this.database.setting(this.settingName(it)) === undefined);
  }

  private settingName(names: readonly string[]): string {
    return `seen ${this.config.name} ${JSON.stringify(names)}`;
  }
}
