/**
 * A tracked file. Rules are pure functions of the list of files, so tests can run them on in-memory fixtures.
 */
export interface TreeFile {
  /** Relative to the repository root, with `/` as the separator. */
  readonly path: string;
  readonly text: string;
  /** True for a symbolic link. `text` is then the link target. */
  readonly isLink?: boolean;
}

export type Tree = readonly TreeFile[];

export interface Finding {
  readonly path: string;
  readonly line: number;
  readonly rule: string;
  readonly message: string;
}

export type Rule = (tree: Tree) => readonly Finding[];

export function isTypeScript(path: string): boolean {
  return /\.[cm]?tsx?$/.test(path);
}

export function isJavaScript(path: string): boolean {
  return /\.[cm]?jsx?$/.test(path);
}

/** Whether the file is a test or a test helper. */
export function isTest(path: string): boolean {
  return /^(?:test|packages\/[^/]+\/test)\//.test(path);
}

/** Whether the file is part of a published package. */
export function isPackageSource(path: string): boolean {
  return /^packages\/[^/]+\/(?:src|native)\//.test(path);
}

export function linesOf(text: string): readonly string[] {
  const lines = text.split("\n");
  if (lines.at(-1) === "") lines.pop();
  return lines;
}
