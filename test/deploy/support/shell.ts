import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { vi } from "vitest";

/** Only ends a wait that would never succeed. */
const WAIT = { timeout: 900_000, interval: 2_000 };
/** The directory of each host that the tests keep after a run. */
export const LOGS = "/var/log/tests";

/** Without --norc, Bash takes the socket on its input for a remote login, and reads its startup files. */
const BASH = ["bash", "--norc", "-euo", "pipefail", "-c"];

export type Variables = Readonly<Record<string, string>>;

interface Result {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Login {
  /** Such as `acme@host`, for the log and for errors. */
  readonly prompt: string;
  /** The start of a command line that runs a program as the user, on the host. */
  enter(): readonly string[];
  readonly logFile: string;
}

/** Repeats `attempt` until it no longer throws. */
export function eventually<Value>(attempt: () => Value | Promise<Value>): Promise<Value> {
  return vi.waitFor(attempt, WAIT);
}

/** Runs Bash scripts as one user of a test host, and logs them with their output. */
export class Shell {
  private readonly login: Login;
  private readonly directory: string;
  private readonly variables: Variables;

  constructor(login: Login, directory: string, variables: Variables) {
    this.login = login;
    this.directory = directory;
    this.variables = variables;
  }

  with(variables: Variables): Shell {
    return new Shell(this.login, this.directory, { ...this.variables, ...variables });
  }

  in(directory: string): Shell {
    return new Shell(this.login, directory, this.variables);
  }

  /** For a script that may fail. */
  async attempt(script: string, input = ""): Promise<Result> {
    const variables = Object.entries(this.variables).map(([name, value]) => `${name}=${value}`);
    const environment = ["env", "-i", "-C", this.directory, ...variables];
    const [program = "", ...args] = [...this.login.enter(), ...environment, ...BASH, script];
    this.log(`${this.login.prompt}$ ${script.trim()}\n`);

    const child = spawn(program, args);
    // A script may exit without reading its input.
    child.stdin.on("error", () => {}).end(input);
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      child[stream].setEncoding("utf8").on("data", (text: string) => {
        output[stream] += text;
      });
    }
    await once(child, "close");

    this.log(`exit ${child.exitCode}\n${output.stdout}${output.stderr}`);
    return { status: child.exitCode, ...output };
  }

  /** Returns the standard output without the last line break. Throws if a command fails. */
  async run(script: string, input = ""): Promise<string> {
    const { status, stdout, stderr } = await this.attempt(script, input);
    if (status === 0) return stdout.trimEnd();
    throw new Error(`${this.login.prompt}$ ${script.trim()}\nexit ${status}\n${stdout}${stderr}`);
  }

  async json<Value>(script: string): Promise<Value> {
    return JSON.parse(await this.run(script));
  }

  /** Repeats the script until it succeeds. */
  until(script: string): Promise<string> {
    return eventually(() => this.run(script));
  }

  /** Leaves the script running until the host stops. Its output goes to `NAME.log`. */
  async start(name: string, script: string): Promise<void> {
    await this.with({ SCRIPT: script }).run(
      `setsid --fork bash -ec "$SCRIPT" < /dev/null >> ${LOGS}/${name}.log 2>&1`,
    );
  }

  async write(path: string, text: string, mode = "644"): Promise<void> {
    await this.run(`install -D -m ${mode} /dev/null ${path}; cat > ${path}`, `${text.trimEnd()}\n`);
  }

  /** Gives a copy of a UTF-8 file to a user on any host. */
  async send(path: string, recipient: Shell, target: string): Promise<void> {
    await recipient.write(target, await this.run(`cat ${path}`));
  }

  /** Returns the HTTP status of a request with curl. */
  async statusOf(curlArguments: string): Promise<number> {
    const flags = "--silent --show-error --path-as-is --output /dev/null --write-out '%{http_code}'";
    return Number(await this.run(`curl ${flags} ${curlArguments}`));
  }

  private log(text: string): void {
    appendFileSync(this.login.logFile, `[${new Date().toISOString().slice(11, 19)}] ${text}`);
  }
}
