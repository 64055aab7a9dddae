/** The current error of each input and of the recorder, for `production gateway status`. */
import type { Database } from "./database.ts";

export class Problems {
  private readonly database: Database;

  constructor(database: Database) {
    this.database = database;
  }

  /** Returns whether the problem is new. */
  report(source: string, text: string): boolean {
    const sql =
      "INSERT INTO problems VALUES (?, ?) ON CONFLICT DO UPDATE SET text = excluded.text WHERE text <> excluded.text";
    return this.database.run(sql, [source, text]) > 0;
  }

  clear(source: string): void {
    this.database.run("DELETE FROM problems WHERE source = ?", [source]);
  }

  clearAll(): void {
    this.database.run("DELETE FROM problems");
  }

  list(): readonly string[] {
    const rows = this.database.all("SELECT source, text FROM problems ORDER BY source");
    return rows.map((it) => `${it["source"]}: ${it["text"]}`);
  }
}
