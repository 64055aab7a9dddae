import { describe, expect, test } from "vitest";
import { checkManifests } from "../../scripts/tidy/manifests.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

function find(path: string, manifest: object): readonly string[] {
  return messagesOf(checkManifests(treeOf({ [path]: JSON.stringify(manifest, undefined, 2) })));
}

function dependingOn(name: string, version: string): object {
  return { name: "@touchmark/cli", dependencies: { [name]: version } };
}

const CLI = "packages/cli/package.json";

describe("package manifests", () => {
  test.each<readonly [path: string, manifest: object]>([
    [CLI, { name: "@touchmark/cli", dependencies: { "@touchmark/client": "workspace:*", a: "1.2.3" } }],
    ["packages/core/package.json", { name: "@touchmark/core", devDependencies: { a: "^1.0.0-rc.1" } }],
    ["bench/package.json", { name: "@touchmark/bench", dependencies: { "@touchmark/node": "workspace:*" } }],
    ["package.json", { name: "touchmark", devDependencies: { node: "26.15.1" } }],
  ])("%s is accepted: %j", (path, manifest) => {
    expect(find(path, manifest)).toEqual([]);
  });

  test.each<readonly [what: string, manifest: object, message: string]>([
    ["a forbidden dependency", dependingOn("@touchmark/node", "workspace:*"), "cli must not depend on"],
    [
      "a forbidden development dependency",
      { name: "@touchmark/cli", devDependencies: { "@touchmark/simulator": "workspace:*" } },
      "cli must not depend on",
    ],
    ["an alias", dependingOn("engine", "workspace:@touchmark/node@*"), "expected a version number"],
    ["an npm alias", dependingOn("engine", "npm:@touchmark/node@1.0.0"), "expected a version number"],
    ["a linked directory", dependingOn("engine", "link:../node"), "expected a version number"],
    [
      "a path under a workspace package name",
      dependingOn("@touchmark/client", "file:../node"),
      "workspace:*",
    ],
    [
      "a name that does not match the directory",
      { name: "@touchmark/client" },
      "the name must be @touchmark/cli",
    ],
    ["imports", { name: "@touchmark/cli", imports: { "#node": "@touchmark/node" } }, "imports"],
  ])("%s is reported", (_, manifest, message) => {
    expect(find(CLI, manifest)).toEqual([expect.stringContaining(message)]);
  });

  test("a second manifest inside a package is reported", () => {
    expect(find("packages/cli/src/package.json", {})).toEqual([expect.stringContaining("has one manifest")]);
  });

  test("a finding includes the line", () => {
    expect(find(CLI, dependingOn("@touchmark/node", "workspace:*"))[0]).toMatch(
      /^packages\/cli\/package\.json:4 /,
    );
  });
});
