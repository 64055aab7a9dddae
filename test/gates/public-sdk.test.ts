import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { tasksIn } from "@touchmark/tasks/internal";
import { readsIn } from "@touchmark/tasks/internal/reads";
import { expect, test } from "vitest";
import { publicEntries } from "../../scripts/public-entries.ts";

const ROOT = join(import.meta.dirname, "../..");
const PACKAGES = ["tasks", "importer", "agent"];
const ENTRIES = PACKAGES.flatMap(publicEntries);
/** The files whose code stands for a user's program. */
const USER_CODE = [
  "{.,packages/*,examples/*}/README.md",
  "docs/**/*.md",
  "examples/*/{src,test}/**/*.ts",
  "test/e2e/install/**/*.ts",
];
/** Its code belongs inside the packages, and imports a domain that the reader creates. */
const DOMAIN_GUIDE = "docs/guide/adding-a-domain.md";
const NAMED_IMPORT = /import \{([^}]*)\} from "(@touchmark\/(?:tasks|importer|agent)[^"]*)"/g;

function textOf(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

/** The last column of the READMEs' tables of exports. */
function documentedNames(specifier: string): readonly string[] {
  return PACKAGES.flatMap((name) => textOf(`packages/${name}/README.md`).split("\n"))
    .filter((row) => row.startsWith(`| \`${specifier}\` |`))
    .flatMap((row) => row.split("|").at(-2)?.match(/\w+/g) ?? []);
}

async function declaredNames(file: string): Promise<readonly string[]> {
  const module = await import(file);
  const declared = new Set<unknown>([...tasksIn(module), ...readsIn(module)]);
  return Object.keys(module).filter((it) => declared.has(module[it]));
}

test.each(ENTRIES)(
  "$specifier exports its tasks and reads, the values that the README lists, and no other value",
  async ({ specifier, file }) => {
    const cwd = dirname(file);
    const sources = existsSync(join(cwd, "domain.ts")) ? globSync("**/*.ts", { cwd }) : ["index.ts"];
    const declared = await Promise.all(sources.map((it) => declaredNames(join(cwd, it))));
    const expected = new Set([...declared.flat(), ...documentedNames(specifier)]);
    expect(new Set(Object.keys(await import(specifier)))).toEqual(expected);
  },
);

test("guides, examples and the installation tests import only public names", async () => {
  const specifiers = ENTRIES.map((it) => it.specifier);
  for (const path of globSync(USER_CODE, { cwd: ROOT }).filter((it) => it !== DOMAIN_GUIDE)) {
    const text = textOf(path);
    for (const specifier of text.match(/(?<=")@touchmark\/(?:tasks|importer|agent)[^"]*/g) ?? [])
      expect(specifiers, path).toContain(specifier);
    for (const [, list = "", specifier = ""] of text.matchAll(NAMED_IMPORT))
      for (const name of list.replaceAll(/\b(?:type|as) \w+/g, "").match(/\w+/g) ?? [])
        expect(Object.keys(await import(specifier)), path).toContain(name);
  }
});
