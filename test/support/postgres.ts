import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Debian keeps the server's binaries outside the PATH, in one directory per version. */
const DEBIAN_DIRECTORY = "/usr/lib/postgresql";

/** A PostgreSQL server on loopback, with its data in a temporary directory. */
export class PostgresServer {
  private readonly directory = mkdtempSync(join(tmpdir(), "touchmark-postgres-"));
  private readonly data = join(this.directory, "data");
  private readonly port: number;
  private databases = 0;

  constructor(port: number) {
    this.port = port;
    chmodSync(this.directory, 0o777);
    this.run(
      "initdb",
      "--pgdata",
      this.data,
      "--username=postgres",
      "--auth=trust",
      "--encoding=UTF8",
      "--no-sync",
    );
    this.start();
  }

  start(): void {
    const options = `-p ${this.port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c autovacuum=off -c full_page_writes=off`;
    this.run(
      "pg_ctl",
      "start",
      "--pgdata",
      this.data,
      "--log",
      join(this.directory, "log"),
      "--options",
      options,
    );
  }

  /** Stops the server without a checkpoint, like a crash. */
  crash(): void {
    this.run("pg_ctl", "stop", "--pgdata", this.data, "--mode=immediate");
  }

  /** Returns the URL of a new, empty database. */
  createDatabase(): string {
    const name = `test${++this.databases}`;
    const server = ["--host=127.0.0.1", `--port=${this.port}`, "--username=postgres"];
    // Copying the template's files costs less than logging each of its pages.
    this.run("createdb", ...server, "--strategy=file_copy", name);
    return `postgres://postgres@127.0.0.1:${this.port}/${name}`;
  }

  remove(): void {
    this.crash();
    rmSync(this.directory, { recursive: true, force: true });
  }

  private run(program: string, ...args: readonly string[]): void {
    const version = existsSync(DEBIAN_DIRECTORY) ? readdirSync(DEBIAN_DIRECTORY).sort().at(-1) : undefined;
    const path = version === undefined ? program : join(DEBIAN_DIRECTORY, version, "bin", program);
    // PostgreSQL does not run as root.
    const [command = "", ...rest] = [
      ...(process.getuid?.() === 0 ? ["runuser", "-u", "postgres", "--"] : []),
      path,
      ...args,
    ];
    try {
      execFileSync(command, rest, { cwd: this.directory, stdio: ["ignore", "ignore", "pipe"] });
    } catch (cause) {
      throw new Error(
        `${program} failed. These tests need PostgreSQL (Debian: apt-get install postgresql).`,
        { cause },
      );
    }
  }
}
