/** N-90: what a command touches of the world: the process in `main.ts`, doubles in tests. */
export interface Io {
  /** Texts end with their own line break. */
  out(text: string): void;
  err(text: string): void;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The user's own folder. */
  readonly homeDirectory: string;
  /** Whether a person looks at `out`. */
  readonly isTerminal: boolean;
  /** All of the standard input. */
  readInput(): Promise<Uint8Array>;
  /** Asks without echo; nothing where nobody is there to be asked. */
  askHidden(question: string): Promise<string | undefined>;
  /** The program of the node, which is run and never imported. */
  readonly nodeProgram: string;
  /** Aborted by SIGINT or SIGTERM, whose name is the reason. */
  readonly interrupted: AbortSignal;
}
